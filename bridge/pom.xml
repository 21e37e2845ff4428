<?xml version="1.0" encoding="UTF-8"?>
<!-- The bridge to NATS JetStream and Kafka: target/nexusd-bridge.jar in the root. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nexusd</groupId>
    <artifactId>nexusd-build</artifactId>
    <version>0.5.0</version>
    <relativePath>../src/build/pom.xml</relativePath>
  </parent>
  <artifactId>nexusd-bridge</artifactId>
  <name>NexusD bridge</name>

  <properties>
    <main.class>io.nexusd.bridge.launch.BridgeMain</main.class>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.nexusd</groupId>
      <artifactId>nexusd</artifactId>
      <version>${project.version}</version>
      <exclusions>
        <!-- The bridge has no data directory. -->
        <exclusion>
          <groupId>org.xerial</groupId>
          <artifactId>sqlite-jdbc</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.nats</groupId>
      <artifactId>jnats</artifactId>
      <version>${jnats.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <version>${kafka.version}</version>
    </dependency>
    <!-- The Kafka client needs these two for OAuth, and does not declare them. -->
    <dependency>
      <groupId>org.bitbucket.b_c</groupId>
      <artifactId>jose4j</artifactId>
      <version>${jose4j.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
