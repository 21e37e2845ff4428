<?xml version="1.0" encoding="UTF-8"?>
<!-- The JUnit extension that starts a mesh in the JVM of tests. See docs/clients/java.md for its use and
     docs/adr/0085-the-testkit-contains-the-daemon.md for the reasons. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nexusd</groupId>
    <artifactId>nexusd-clients</artifactId>
    <version>0.5.0</version>
  </parent>
  <artifactId>nexusd-testkit</artifactId>
  <name>NexusD testkit</name>
  <description>Starts a mesh of NexusD daemons for JUnit tests.</description>
  <properties>
    <module.name>io.nexusd.junit</module.name>
    <daemon.jar>${daemon}/target/nexusd.jar</daemon.jar>
    <!-- Ant compiles, because the jar of the daemon is on the class path without being a dependency. -->
    <maven.main.skip>true</maven.main.skip>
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
            <phase>compile</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:unless="ant:unless">
                <uptodate property="daemon.built" targetfile="${daemon.jar}">
                  <srcfiles dir="${daemon}" includes="pom.xml,src/main/pom.xml,src/main/java/**,src/main/proto/**,src/main/resources/**"/>
                </uptodate>
                <condition property="mvn" value="mvn.cmd" else="mvn">
                  <os family="windows"/>
                </condition>
                <exec unless:set="daemon.built" executable="${maven.home}/bin/${mvn}" dir="${daemon}" failonerror="true">
                  <arg line="-B -ntp -q -Darchives.skip -pl :nexusd -am package"/>
                  <arg value="-Dmaven.repo.local=${settings.localRepository}"/>
                </exec>
                <copy file="${daemon.jar}" todir="${project.build.outputDirectory}/io/nexusd/junit"/>
                <javac srcdir="src/main/java" destdir="${project.build.outputDirectory}" release="17" debug="true" encoding="UTF-8" includeantruntime="false">
                  <classpath location="${daemon.jar}"/>
                  <classpath refid="maven.compile.classpath"/>
                </javac>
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
