<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} %msg%n%ex</pattern>
    </encoder>
  </appender>
  <root level="WARN">
    <appender-ref ref="out"/>
  </root>
  <logger name="io.nexusd" level="INFO"/>
  <!-- As in the daemon: Vert.x registers the same gauge for each connection, about which Micrometer warns. -->
  <logger name="io.micrometer" level="ERROR"/>
</configuration>
