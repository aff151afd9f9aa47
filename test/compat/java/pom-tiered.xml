<?xml version="1.0" encoding="UTF-8"?>
<!-- LocalTieredStorage, the plug-in with which the reference broker uploads segments to a folder. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>ottla</groupId>
  <artifactId>compat-java-tiered</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>4.4.0</version><classifier>test-fixtures</classifier></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>4.4.0</version><classifier>test-fixtures</classifier></dependency>
  </dependencies>
  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
          <configuration><excludeTransitive>true</excludeTransitive></configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
