<?xml version="1.0" encoding="UTF-8"?>
<!-- Builds the service orders with the starter of this checkout, without installing that: mvn -pl orders -am package -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>shop</groupId>
  <artifactId>shop</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <modules>
    <module>../../clients/java</module>
    <module>orders</module>
  </modules>
</project>
