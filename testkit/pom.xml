<?xml version="1.0" encoding="UTF-8"?>
<!-- The JUnit extension that starts a mesh in the JVM of tests, as an artifact of its own: the compiled package io.nexusd.junit and the jar of
     the daemon, both from the build of the daemon's module, which has to come first. See docs/client.md for its use and
     docs/adr/0085-the-testkit-contains-the-daemon.md for the reasons. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.nexusd</groupId>
  <artifactId>nexusd-testkit</artifactId>
  <!-- Version and dependencies are those of the daemon; ClientArtifactIT compares them. -->
  <version>0.2.0</version>
  <packaging>jar</packaging>
  <name>NexusD testkit</name>
  <description>Starts a mesh of NexusD daemons for JUnit tests.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-12-01T00:00:00Z</project.build.outputTimestamp>
    <daemon>${project.basedir}/..</daemon>
    <junit.version>5.14.4</junit.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.nexusd</groupId>
      <artifactId>nexusd-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <version>${junit.version}</version>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>${daemon}/target/test-classes</directory>
        <includes>
          <include>io/nexusd/junit/**</include>
        </includes>
      </resource>
      <resource>
        <directory>${daemon}/target</directory>
        <includes>
          <include>nexusd.jar</include>
        </includes>
        <targetPath>io/nexusd/junit</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.3.1</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.6.1</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.4.2</version>
        <executions>
          <execution>
            <id>default-jar</id>
            <configuration>
              <archive>
                <manifestEntries>
                  <Automatic-Module-Name>io.nexusd.junit</Automatic-Module-Name>
                  <Implementation-Title>NexusD testkit</Implementation-Title>
                  <Implementation-Version>${project.version}</Implementation-Version>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
          <execution>
            <id>sources</id>
            <phase>package</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>sources</classifier>
              <classesDirectory>${daemon}/src/test/java</classesDirectory>
              <includes>
                <include>io/nexusd/junit/**</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <version>3.1.4</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-deploy-plugin</artifactId>
        <version>3.1.4</version>
      </plugin>
    </plugins>
  </build>
</project>
