<!-- For the JVMs of tests under Maven. Most lines are expected warnings, which would hide the results. -->
<configuration>
  <appender name="file" class="ch.qos.logback.core.FileAppender">
    <file>target/test-logs/fork-${nexusd.fork}.log</file>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} %msg%n%ex</pattern>
    </encoder>
  </appender>
  <root level="WARN">
    <appender-ref ref="file"/>
  </root>
  <logger name="io.nexusd" level="INFO"/>
</configuration>
