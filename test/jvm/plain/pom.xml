<!-- The oldest supported JUnit, without Spring and without a Kafka client. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>brokerbench</groupId>
  <artifactId>plain-junit</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-console-standalone</artifactId>
      <version>1.9.2</version>
    </dependency>
  </dependencies>
</project>
