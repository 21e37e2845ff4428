<?xml version="1.0" encoding="UTF-8"?>
<!-- The steps of the profile deb in pom.xml that handle files and run programs. -->
<project>
  <property name="out" location="${project.build.directory}"/>

  <target name="write-command-pages">
    <delete dir="${out}/deb"/>
    <java classname="io.nexusd.deb.CommandPages" classpathref="maven.test.classpath" fork="true" failonerror="true">
      <arg value="write"/>
      <arg file="${out}/deb"/>
      <arg value="${project.version}"/>
    </java>
  </target>

  <!-- The files of the Debian package at their installed paths. Modes and links are in pom.xml. -->
  <target name="stage-deb">
    <property name="staged" location="${out}/deb/root"/>
    <copy file="conf/nexusd.yaml" todir="${staged}/etc/nexusd"/>
    <copy file="deploy/debian/nexusd.default" tofile="${staged}/etc/default/nexusd"/>
    <copy file="deploy/debian/nexusd.service" todir="${staged}/usr/lib/systemd/system"/>
    <copy todir="${staged}/usr/lib/nexusd">
      <fileset file="${out}/nexusd.jar"/>
      <fileset dir="bin" includes="nexusd,nexusd-cli,nexusd-archive"/>
    </copy>
    <unzip src="${out}/nexusd.jar" dest="${staged}/usr/lib/nexusd/native">
      <patternset includes="META-INF/native/*.so"/>
      <mapper type="flatten"/>
    </unzip>
    <move file="${out}/deb/bash" tofile="${staged}/usr/share/bash-completion/completions"/>
    <move file="${out}/deb/zsh" tofile="${staged}/usr/share/zsh/vendor-completions"/>
    <move file="${out}/deb/man" tofile="${staged}/usr/share/man/man1"/>
    <copy file="deploy/debian/copyright" todir="${staged}/usr/share/doc/nexusd"/>
    <copy file="deploy/debian/README.md" tofile="${staged}/usr/share/doc/nexusd/README.md"/>
    <copy file="deploy/debian/lintian-overrides" tofile="${staged}/usr/share/lintian/overrides/nexusd"/>
    <copy file="CHANGELOG.md" tofile="${staged}/usr/share/doc/nexusd/changelog"/>
    <java classname="io.nexusd.deb.CommandPages" classpathref="maven.test.classpath" fork="true" failonerror="true">
      <arg value="compress"/>
      <arg file="${staged}/usr/share/man/man1"/>
      <arg file="${staged}/usr/share/doc/nexusd/changelog"/>
    </java>
  </target>
</project>
