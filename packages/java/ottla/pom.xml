<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.ottla</groupId>
    <artifactId>ottla-parent</artifactId>
    <version>0.1.0</version>
  </parent>
  <artifactId>ottla</artifactId>
  <name>Ottla</name>
  <description>Starts a Kafka broker or cluster for a test, and controls it.</description>

  <properties>
    <module.name>dev.ottla</module.name>
  </properties>

  <dependencies>
    <!-- Only compilers read these annotations. The scope is not "provided", because a user's compiler must find them too. -->
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>1.0.1</version>
    </dependency>
  </dependencies>

  <!-- `npm run package` adds one profile for each platform, which selects its Node.js artifact. -->
  <profiles/>
</project>
