<?xml version="1.0" encoding="UTF-8"?>
<!-- Avro's Java library, which Confluent's registry uses to print and compare schemas. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>ottla</groupId>
  <artifactId>compat-avro-oracle</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.apache.avro</groupId><artifactId>avro</artifactId><version>1.12.1</version></dependency>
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
