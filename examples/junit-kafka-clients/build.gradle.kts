plugins {
    java
}

repositories {
    // `npm run package` builds this repository.
    maven(uri(findProperty("ottla.repository") ?: "../../dist/packages/maven")) {
        content { includeGroup("dev.ottla") }
    }
    mavenCentral()
}

dependencies {
    implementation("org.apache.kafka:kafka-clients:4.4.0")

    testImplementation("dev.ottla:ottla-junit:0.1.0")
    testImplementation("org.junit.jupiter:junit-jupiter:6.1.3")
    testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}

tasks.test {
    useJUnitPlatform()
    testLogging { events("passed", "failed") }
}
