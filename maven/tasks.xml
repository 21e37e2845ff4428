<?xml version="1.0" encoding="UTF-8"?>
<!-- The steps of the build that handle files and run programs. The poms call each target in its phase. -->
<project xmlns:if="ant:if">
  <property name="out" location="${project.build.directory}"/>

  <target name="prepare-tests">
    <!-- For the commands in scripts/ that run classes of the tests. -->
    <pathconvert property="test.classpath" refid="maven.test.classpath"/>
    <echo file="${out}/test.classpath" message="${test.classpath}"/>
    <delete dir="target/left-out"/>
    <mkdir dir="target/left-out"/>
  </target>

  <target name="locate-kafka">
    <pathconvert property="kafka.classpath" refid="maven.plugin.classpath"/>
    <echo file="${out}/kafka.classpath" message="${kafka.classpath}"/>
  </target>

  <!-- With the machine's npm, into the folder console of the jar. Where it cannot be built, the daemon goes without. -->
  <target name="build-console">
    <exec executable="sh" failifexecutionfails="false" timeout="600000">
      <arg file="src/main/console/build.sh"/>
      <arg file="${out}/classes/console"/>
      <arg file="${out}/console"/>
    </exec>
  </target>

  <!-- For a fast start. Where an archive cannot be made, the build continues and the program starts without it. -->
  <target name="archive-classes" unless="archives.skip">
    <macrodef name="archive">
      <attribute name="program"/>
      <sequential>
        <exec executable="sh" failifexecutionfails="false" timeout="300000" output="${out}/archive-@{program}.log">
          <env key="PATH" path="${java.home}/bin:${env.PATH}"/>
          <env key="NEXUSD_JAR" file="${out}/nexusd.jar"/>
          <arg file="bin/nexusd-archive"/>
          <arg value="@{program}"/>
        </exec>
      </sequential>
    </macrodef>
    <property environment="env"/>
    <echo level="info">Training the AOT caches, see ${out}/archive-*.log</echo>
    <parallel>
      <archive program="daemon"/>
      <archive program="cli"/>
    </parallel>
  </target>

  <target name="list-left-out-tests">
    <loadresource property="left.out" quiet="true">
      <concat>
        <sort>
          <fileset dir="target/left-out" includes="*.txt"/>
        </sort>
      </concat>
    </loadresource>
    <echo if:set="left.out">Tests that were left out, with what they need:
${left.out}To run all of them, as root on Debian 12: .ci/release. It installs what they need, except for a Kubernetes cluster.</echo>
  </target>
</project>
