<?xml version="1.0" encoding="UTF-8"?>
<!-- The parent of the daemon, the bridge and the tests of the Java clients: one set of libraries, and how a program is packaged and tested. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nexusd</groupId>
    <artifactId>nexusd-parent</artifactId>
    <version>0.6.0</version>
    <relativePath>../parent/pom.xml</relativePath>
  </parent>
  <artifactId>nexusd-program</artifactId>
  <name>NexusD program</name>
  <packaging>pom</packaging>

  <properties>
    <!-- The checkout, which each project names. Tests run in this directory, and the executable jars are in its target. -->
    <root>${project.basedir}/../..</root>
    <!-- Without the second compiler, the JVM would have only 48 MB for code, and compile much of it repeatedly. -->
    <quick.compiler>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=160m</quick.compiler>
    <!-- Page faults are slow in a virtual machine. Only Linux has the option. -->
    <huge.pages>-XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</huge.pages>
    <!-- Whether to leave out the tests of .ci/release. -->
    <release-tier.skip>${skipITs}</release-tier.skip>
    <skipITs>false</skipITs>
    <coverage.agent/>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${opentelemetry.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- What the JSON log and the Kubernetes models were made with; the one that Vert.x names is older than both need. -->
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-annotations</artifactId>
        <version>${jackson-annotations.version}</version>
      </dependency>
      <!-- Otherwise the modules that depend on the daemon would get other versions of these. -->
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-grpc-reflection</artifactId>
        <version>${vertx-grpc-messages.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-grpc-health</artifactId>
        <version>${vertx-grpc-messages.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <!-- Last: it pins an older JUnit and Jackson than the ones above. -->
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-dependencies</artifactId>
        <version>${vertx.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <finalName>${project.artifactId}</finalName>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>false</showWarnings>
            <compilerArgs>
              <!-- The JVM would generate classes for joined texts during each start. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <configuration>
            <!-- The jar without libraries, on which other modules depend. Shading compresses it. -->
            <outputDirectory>${project.build.directory}/thin</outputDirectory>
            <archive>
              <compress>false</compress>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <configuration>
            <outputFile>${root}/target/${project.artifactId}.jar</outputFile>
            <createDependencyReducedPom>false</createDependencyReducedPom>
            <artifactSet>
              <excludes>
                <!-- What libraries need for features that are not used, 3,000 classes: the conversion of protobuf to JSON, and the binary
                     format of metrics. Prometheus gets the text format. -->
                <exclude>com.google.guava:*</exclude>
                <exclude>com.google.code.gson:*</exclude>
                <exclude>com.google.protobuf:protobuf-java-util</exclude>
                <exclude>io.prometheus:prometheus-metrics-exposition-formats</exclude>
              </excludes>
            </artifactSet>
            <transformers>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/LICENSE</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/LICENSE.txt</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/NOTICE</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/NOTICE.txt</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/io.netty.versions.properties</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                <mainClass>${main.class}</mainClass>
                <manifestEntries>
                  <Implementation-Title>${project.name}</Implementation-Title>
                  <Implementation-Version>${project.version}</Implementation-Version>
                  <Multi-Release>true</Multi-Release>
                  <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                  <Add-Opens>java.base/java.nio java.base/jdk.internal.misc java.base/sun.nio.ch</Add-Opens>
                </manifestEntries>
              </transformer>
            </transformers>
            <filters>
              <filter>
                <artifact>*:*</artifact>
                <excludes>
                  <exclude>META-INF/*.SF</exclude>
                  <exclude>META-INF/*.DSA</exclude>
                  <exclude>META-INF/*.RSA</exclude>
                  <!-- The index of one library would hide all others. -->
                  <exclude>META-INF/INDEX.LIST</exclude>
                  <exclude>module-info.class</exclude>
                  <exclude>META-INF/versions/*/module-info.class</exclude>
                  <exclude>**/MANIFEST.MF</exclude>
                  <exclude>META-INF/maven/org.jctools/**</exclude>
                </excludes>
              </filter>
              <!-- Files that another variant of the same library brings too. Of Netty: ARM and RISC-V, then macOS and Windows. -->
              <filter>
                <artifact>io.netty:*:*:linux-*r*64</artifact>
                <includes>
                  <include>META-INF/native/*</include>
                </includes>
              </filter>
              <filter>
                <artifact>io.netty:*:*:*o*-*64</artifact>
                <includes>
                  <include>META-INF/native/*</include>
                </includes>
              </filter>
              <filter>
                <artifact>tools.jackson.core:jackson-core</artifact>
                <excludes>
                  <exclude>META-INF/FastDoubleParser-LICENSE</exclude>
                  <exclude>META-INF/FastDoubleParser-ThirdParty-LICENSE</exclude>
                  <exclude>META-INF/Schubfach-LICENSE</exclude>
                </excludes>
              </filter>
            </filters>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>shade</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>prepare-tests</id>
            <phase>process-test-classes</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant dir="${root}" antfile="maven/tasks.xml" target="prepare-tests" inheritRefs="true"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>list-left-out-tests</id>
            <phase>verify</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant dir="${root}" antfile="maven/tasks.xml" target="list-left-out-tests" inheritRefs="true"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <basedir>${root}</basedir>
          <workingDirectory>${root}</workingDirectory>
          <!-- Many classes that run shortly: the better compiler would never earn back what it takes. ArchUnit needs 300 MB. -->
          <argLine>@{coverage.agent} -Xms768m -Xmx768m -XX:+UseSerialGC ${quick.compiler} ${huge.pages} -Dnexusd.fork=${surefire.forkNumber}</argLine>
          <forkCount>2</forkCount>
          <trimStackTrace>false</trimStackTrace>
          <environmentVariables>
            <!-- The default of data.dir, so that no daemon of a test writes into the user's home. -->
            <STATE_DIRECTORY>memory</STATE_DIRECTORY>
          </environmentVariables>
          <systemPropertyVariables>
            <logback.configurationFile>logback-build.xml</logback.configurationFile>
            <java.util.logging.config.file>${root}/src/test/resources/logging-build.properties</java.util.logging.config.file>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <basedir>${root}</basedir>
          <workingDirectory>${root}</workingDirectory>
          <!-- The better compiler would take 40% of the processor time of the forks. -->
          <argLine>-Xmx512m ${quick.compiler} ${huge.pages} -Dnexusd.fork=${surefire.forkNumber}</argLine>
          <!-- In this order the longest of those that mostly wait does not come last. -->
          <runOrder>alphabetical</runOrder>
          <trimStackTrace>false</trimStackTrace>
          <includes>
            <include>**/*IT.java</include>
          </includes>
          <environmentVariables>
            <!-- The default of data.dir, so that no daemon of a test writes into the user's home. -->
            <STATE_DIRECTORY>memory</STATE_DIRECTORY>
          </environmentVariables>
          <systemPropertyVariables>
            <logback.configurationFile>logback-build.xml</logback.configurationFile>
            <java.util.logging.config.file>${root}/src/test/resources/logging-build.properties</java.util.logging.config.file>
            <nexusd.jar>${root}/target/nexusd.jar</nexusd.jar>
            <nexusd.bridge.jar>${root}/target/nexusd-bridge.jar</nexusd.bridge.jar>
          </systemPropertyVariables>
        </configuration>
        <!-- Each test has networks, ports and names of its own. Those with `busy` or `load` keep processors busy or measure time; the
             others wait more than they work. -->
        <executions>
          <execution>
            <!-- Chromium aborts requests when an address of the machine changes, and each network lab adds one. So it runs first. -->
            <id>browser</id>
            <goals>
              <goal>integration-test</goal>
            </goals>
            <configuration>
              <forkCount>2</forkCount>
              <groups>browser</groups>
            </configuration>
          </execution>
          <execution>
            <id>busy</id>
            <goals>
              <goal>integration-test</goal>
            </goals>
            <configuration>
              <forkCount>2</forkCount>
              <groups>busy</groups>
              <excludedGroups>load</excludedGroups>
            </configuration>
          </execution>
          <execution>
            <id>load</id>
            <goals>
              <goal>integration-test</goal>
            </goals>
            <configuration>
              <argLine>-Xmx1500m -Dnexusd.fork=${surefire.forkNumber}</argLine>
              <forkCount>2</forkCount>
              <groups>load</groups>
              <skipITs>${release-tier.skip}</skipITs>
            </configuration>
          </execution>
          <execution>
            <!-- These share a namespace of a cluster, and run on its node. -->
            <id>pods</id>
            <goals>
              <goal>integration-test</goal>
            </goals>
            <configuration>
              <groups>pods</groups>
              <skipITs>${release-tier.skip}</skipITs>
            </configuration>
          </execution>
          <execution>
            <id>others</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <configuration>
              <forkCount>4</forkCount>
              <excludedGroups>browser,busy,load,pods</excludedGroups>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Sources, documentation of the code and bill of materials beside the jar; scripts/nexusd-release calls it, see docs/internals/release.md. -->
      <id>release</id>
      <properties>
        <!-- Archives of classes fit one JVM, and no file of a release has them. -->
        <archives.skip>true</archives.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <phase>package</phase>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <!-- The compiler checks the comments of this project; those of generated code are not ours. -->
                  <doclint>none</doclint>
                  <notimestamp>true</notimestamp>
                  <bottom>NexusD ${project.version}</bottom>
                  <locale>en_US</locale>
                  <detectOfflineLinks>false</detectOfflineLinks>
                  <detectJavaApiLink>false</detectJavaApiLink>
                  <quiet>true</quiet>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <outputName>${project.artifactId}-sbom</outputName>
                  <includeBomSerialNumber>false</includeBomSerialNumber>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
