# After mvn package: docker build -f docs/Dockerfile -t paxos-kv paxos-examples/target
FROM eclipse-temurin:17-jre
COPY paxos-kv.jar rocksdbjni-*.jar /opt/paxos-kv/
RUN install -d -o 10001 -g 10001 -m 700 /data
VOLUME /data
ENV PAXOS_KV_DATA=/data/node PAXOS_KV_HOST=0.0.0.0
USER 10001:10001
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=50", "-XX:+ExitOnOutOfMemoryError", "-jar", "/opt/paxos-kv/paxos-kv.jar"]
