<?xml version="1.0" encoding="UTF-8"?>
<!-- The broker of any release of Apache Kafka. test/support/clusters/releases.ts sets the properties. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>ottla</groupId>
  <artifactId>compat-java-release</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafkaVersion}</version></dependency>
    <dependency><groupId>${loggerGroup}</groupId><artifactId>${loggerArtifact}</artifactId><version>${loggerVersion}</version></dependency>
  </dependencies>
  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
          <configuration><includeScope>runtime</includeScope></configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
