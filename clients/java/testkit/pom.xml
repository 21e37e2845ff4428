<?xml version="1.0" encoding="UTF-8"?>
<!-- The JUnit extension that starts a mesh in the JVM of tests. See clients/java/README.md for its use and
     docs/adr/README.md#smaller-decisions for the reasons. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nexusd</groupId>
    <artifactId>nexusd-clients</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>nexusd-testkit</artifactId>
  <name>NexusD testkit</name>
  <description>Starts a mesh of NexusD daemons for JUnit tests.</description>
  <properties>
    <module.name>io.nexusd.junit</module.name>
  </properties>
  <dependencies>
    <!-- Only for the compiler. At run time, the testkit loads the daemon from the copy of its jar. -->
    <dependency>
      <groupId>io.nexusd</groupId>
      <artifactId>nexusd</artifactId>
      <version>${project.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.nexusd</groupId>
      <artifactId>nexusd-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <version>${application.junit.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy file="${daemon}/target/nexusd.jar" todir="${project.build.outputDirectory}/io/nexusd/junit"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-source-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
