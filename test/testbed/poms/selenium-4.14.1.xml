<?xml version="1.0" encoding="UTF-8"?>
<!-- axe.min.js, the checks of accessibility, in the one jar of its makers on Maven Central
     that carries it. Nothing else of it is used. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>evenkeel.testbed</groupId>
    <artifactId>parent</artifactId>
    <version>1</version>
    <relativePath>parent.xml</relativePath>
  </parent>
  <artifactId>axe</artifactId>
  <version>4.14.1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>com.deque.html.axe-core</groupId>
      <artifactId>selenium</artifactId>
      <version>4.14.1</version>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
