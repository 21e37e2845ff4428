version: 2
updates:
  - package-ecosystem: maven
    directories: [/all, /examples/shop/orders, /scripts/lint]
    # The clients compile against the oldest versions that they support of these libraries.
    ignore:
      - dependency-name: com.fasterxml.jackson.core:jackson-databind
      - dependency-name: tools.jackson.core:jackson-databind
      - dependency-name: org.junit.jupiter:junit-jupiter-api
      - dependency-name: io.opentelemetry:opentelemetry-api
      - dependency-name: io.micrometer:micrometer-tracing
      - dependency-name: org.springframework.boot:*
        update-types: [version-update:semver-major, version-update:semver-minor]
    schedule:
      interval: monthly
    groups:
      compatible:
        update-types: [minor, patch]
  - package-ecosystem: npm
    # The root and the Node.js client must state the same ranges, so they are updated together.
    directories: [/, /clients/js]
    versioning-strategy: increase-if-necessary
    schedule:
      interval: monthly
    groups:
      client:
        patterns: ["*"]
  - package-ecosystem: npm
    directories: [/src/main/console, /scripts/api, /scripts/lint]
    schedule:
      interval: monthly
    groups:
      compatible:
        update-types: [minor, patch]
  - package-ecosystem: gomod
    directories: [/clients/go, /examples/shop/pricing, /scripts/client-loads]
    schedule:
      interval: monthly
    groups:
      compatible:
        update-types: [minor, patch]
  - package-ecosystem: pip
    directories: [/clients/python, /examples/shop/sensor]
    schedule:
      interval: monthly
    groups:
      compatible:
        update-types: [minor, patch]
  - package-ecosystem: docker
    directories: [/, /examples/shop]
    schedule:
      interval: monthly
    groups:
      compatible:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directories: [/]
    schedule:
      interval: monthly
    groups:
      compatible:
        update-types: [minor, patch]
