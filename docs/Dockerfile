# After mvn package: docker build -f docs/Dockerfile -t paxos-kv paxos-examples/target
# The server needs the secret of its cluster and a file of users. See server/operations.md.
FROM eclipse-temurin:25-jre
COPY paxos-kv.jar rocksdbjni-*.jar /opt/paxos-kv/
# Records the classes of a trial run, which shortens each start. Repeat it for each new jar or JDK.
# If the archive is missing, Java also drops its default archive, and starts more slowly than without the option.
RUN timeout 10 java -XX:ArchiveClassesAtExit=/opt/paxos-kv/classes.jsa -jar /opt/paxos-kv/paxos-kv.jar server \
    --id n1 --cluster n1=127.0.0.1:27101 --port 27001 --admin-port 27002 --store disk --data /opt/paxos-kv/trial; \
    rm -rf /opt/paxos-kv/trial
RUN install -d -o 10001 -g 10001 -m 700 /data
VOLUME /data
ENV PAXOS_KV_DATA=/data/node PAXOS_KV_HOST=0.0.0.0
USER 10001:10001
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=50", "-XX:+ExitOnOutOfMemoryError", \
    "-XX:FreqInlineSize=50", "-XX:InlineSmallCode=500", "-XX:MaxInlineLevel=6", "-XX:+UseTransparentHugePages", \
    "-XX:SharedArchiveFile=/opt/paxos-kv/classes.jsa", "-jar", "/opt/paxos-kv/paxos-kv.jar"]
