# Makes the repository's compose.yaml use the image that the tests have built.
services:
  ottla:
    image: ${IMAGE}
