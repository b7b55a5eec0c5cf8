<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %msg%n</pattern>
    </encoder>
  </appender>
  <!-- The commands simulate and bench raise this level, because they write their own reports. -->
  <logger name="io.paxos" level="${paxos.log.level:-INFO}"/>
  <!-- Netty is quiet unless something is wrong. -->
  <root level="WARN">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
