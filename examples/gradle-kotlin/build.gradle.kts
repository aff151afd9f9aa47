plugins {
    kotlin("jvm") version "2.4.21"
}

repositories {
    // `npm run package` builds this repository.
    exclusiveContent {
        forRepository { maven(uri(findProperty("ottla.repository") ?: "../../dist/packages/maven")) }
        filter { includeGroup("dev.ottla") }
    }
    mavenCentral()
}

dependencies {
    testImplementation("dev.ottla:ottla-junit:0.1.0")
    testImplementation("org.apache.kafka:kafka-clients:4.4.0")
    testImplementation("org.junit.jupiter:junit-jupiter:6.1.3")
    testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}

tasks.test {
    useJUnitPlatform()
    systemProperty("junit.jupiter.execution.parallel.enabled", "true")
    systemProperty("junit.jupiter.execution.parallel.mode.default", "concurrent")
    testLogging { events("passed", "failed") }
}
