<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- The packaging of the daemon, which the pom in the root inherits. It is not built or published by itself. -->
  <groupId>io.nexusd</groupId>
  <artifactId>nexusd-packaging</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.4.2</version>
        <configuration>
          <!-- Otherwise a second build would shade the jar that the first one has shaded. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.3.1</version>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <configuration>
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
          <!-- First: the next one replaces the jar of the project, from which both are made. -->
          <execution>
            <id>bridge</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.directory}/nexusd-bridge.jar</outputFile>
              <artifactSet>
                <excludes combine.children="append">
                  <exclude>org.xerial:sqlite-jdbc</exclude>
                </excludes>
              </artifactSet>
              <transformers combine.children="append">
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>io.nexusd.bridge.launch.BridgeMain</mainClass>
                  <manifestEntries>
                    <Implementation-Title>NexusD bridge</Implementation-Title>
                    <Implementation-Version>${project.version}</Implementation-Version>
                    <Multi-Release>true</Multi-Release>
                    <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                    <Add-Opens>java.base/java.nio java.base/jdk.internal.misc</Add-Opens>
                  </manifestEntries>
                </transformer>
              </transformers>
            </configuration>
          </execution>
          <execution>
            <id>daemon</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <artifactSet>
                <excludes combine.children="append">
                  <exclude>com.fasterxml.jackson.core:jackson-databind</exclude>
                  <exclude>io.nats:*</exclude>
                  <exclude>org.bouncycastle:*</exclude>
                  <exclude>org.apache.kafka:*</exclude>
                  <exclude>org.bitbucket.b_c:*</exclude>
                  <exclude>com.github.luben:*</exclude>
                  <exclude>at.yawk.lz4:*</exclude>
                  <exclude>org.xerial.snappy:*</exclude>
                </excludes>
              </artifactSet>
              <transformers combine.children="append">
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>io.nexusd.launch.Main</mainClass>
                  <manifestEntries>
                    <Implementation-Title>NexusD</Implementation-Title>
                    <Implementation-Version>${project.version}</Implementation-Version>
                    <Multi-Release>true</Multi-Release>
                    <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                    <Add-Opens>java.base/java.nio java.base/jdk.internal.misc</Add-Opens>
                  </manifestEntries>
                </transformer>
              </transformers>
              <filters combine.children="append">
                <filter>
                  <artifact>io.nexusd:nexusd</artifact>
                  <excludes>
                    <exclude>io/nexusd/bridge/**</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.1.0</version>
        <executions>
          <execution>
            <id>prepare-tests</id>
            <phase>process-test-classes</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant antfile="src/build/build.xml" target="prepare-tests" inheritRefs="true"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>build-console</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant antfile="src/build/build.xml" target="build-console" inheritRefs="true"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>archive-classes</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant antfile="src/build/build.xml" target="archive-classes" inheritRefs="true"/>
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
                <ant antfile="src/build/build.xml" target="list-left-out-tests" inheritRefs="true"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- So that the pom which `mvn install` installs does not need this one. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.6.0</version>
        <executions>
          <execution>
            <phase>verify</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- target/nexusd_VERSION_all.deb, see docs/operating/debian.md. -->
      <id>deb</id>
      <properties>
        <deb.directory>${project.build.directory}/deb</deb.directory>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>write-command-pages</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <ant antfile="src/build/build.xml" target="write-command-pages" inheritRefs="true"/>
                  </target>
                </configuration>
              </execution>
              <execution>
                <id>stage-deb</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <ant antfile="src/build/build.xml" target="stage-deb" inheritRefs="true"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.asciidoctor</groupId>
            <artifactId>asciidoctor-maven-plugin</artifactId>
            <version>3.1.1</version>
            <executions>
              <execution>
                <id>manual-pages</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>process-asciidoc</goal>
                </goals>
                <configuration>
                  <sourceDirectory>${deb.directory}/adoc</sourceDirectory>
                  <outputDirectory>${deb.directory}/man</outputDirectory>
                  <backend>manpage</backend>
                  <attributes>
                    <reproducible/>
                  </attributes>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.vafer</groupId>
            <artifactId>jdeb</artifactId>
            <version>1.14</version>
            <executions>
              <execution>
                <phase>package</phase>
                <goals>
                  <goal>jdeb</goal>
                </goals>
                <configuration>
                  <deb>${project.build.directory}/nexusd_${project.version}_all.deb</deb>
                  <controlDir>${project.basedir}/deploy/debian/control</controlDir>
                  <attach>false</attach>
                  <verbose>false</verbose>
                  <dataSet>
                    <data>
                      <type>directory</type>
                      <src>${deb.directory}/root</src>
                      <excludes>etc/**,usr/lib/nexusd/nexusd,usr/lib/nexusd/nexusd-*</excludes>
                      <mapper>
                        <type>perm</type>
                        <filemode>644</filemode>
                      </mapper>
                    </data>
                    <data>
                      <type>directory</type>
                      <src>${deb.directory}/root</src>
                      <includes>usr/lib/nexusd/nexusd,usr/lib/nexusd/nexusd-*</includes>
                      <mapper>
                        <type>perm</type>
                        <filemode>755</filemode>
                      </mapper>
                    </data>
                    <data>
                      <type>directory</type>
                      <src>${deb.directory}/root</src>
                      <includes>etc/*/*</includes>
                      <conffile>true</conffile>
                      <mapper>
                        <type>perm</type>
                        <filemode>644</filemode>
                      </mapper>
                    </data>
                    <data>
                      <type>link</type>
                      <linkName>/usr/bin/nexusd</linkName>
                      <linkTarget>../lib/nexusd/nexusd</linkTarget>
                    </data>
                    <data>
                      <type>link</type>
                      <linkName>/usr/bin/nexusd-cli</linkName>
                      <linkTarget>../lib/nexusd/nexusd-cli</linkTarget>
                    </data>
                  </dataSet>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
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
            <version>3.3.1</version>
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
            <version>3.11.2</version>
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
                  <outputName>nexusd-sbom</outputName>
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
