rootProject.name = "junit-kafka-clients"
