# syntax=docker/dockerfile:1
# The image that k8s/ runs:  docker build -t nexusd:0.6.0 .

# The JVM of the image is that of the build.
ARG BUILD_IMAGE=default-build
ARG RUNTIME_IMAGE=default-runtime

# The defaults are stages, because Dependabot updates only images that a FROM names.
FROM maven:3.10-eclipse-temurin-25 AS default-build
FROM debian:12-slim AS default-runtime

FROM ${BUILD_IMAGE} AS build
WORKDIR /src
# npm builds the web console. Where it cannot be installed, the image has none.
RUN command -v npm || (apt-get update -qq && apt-get install -y -qq --no-install-recommends npm) || true
COPY pom.xml ./
COPY .mvn .mvn
COPY maven maven
COPY all all
COPY clients/java clients/java
COPY src src
COPY bridge bridge
RUN --mount=type=cache,target=/root/.m2 mvn -B -ntp -q -f all -Dmaven.test.skip -Darchives.skip -pl :nexusd-bridge -am package

# A JVM with only the modules that the daemon and its commands use.
RUN jlink --output /opt/java --no-header-files --no-man-pages --strip-java-debug-attributes \
      --add-modules java.base,java.desktop,java.instrument,java.logging,java.management,java.naming,java.net.http,java.security.jgss,java.sql,java.xml,jdk.jcmd,jdk.management,jdk.net,jdk.unsupported,jdk.zipfs \
    && /opt/java/bin/java -Xshare:dump -XX:+UseSerialGC

COPY bin/nexusd bin/nexusd-cli bin/nexusd-archive bin/nexusd-bridge /app/
# The AOT cache below records the time of the jar, and image layers store only whole seconds.
RUN cp target/nexusd.jar /app/nexusd.jar && touch -d "@$(date +%s)" /app/nexusd.jar \
    && cp target/nexusd-bridge.jar /app/ \
    && chmod 755 /app/nexusd /app/nexusd-cli /app/nexusd-archive /app/nexusd-bridge

# The library of OpenSSL, which the daemon cannot unpack where nothing may be written.
RUN mkdir /lib-tls && cd /lib-tls && jar xf /app/nexusd.jar META-INF/native \
    && mv META-INF/native/libnetty_tcnative_linux_*.so . && rm -r META-INF

FROM ${RUNTIME_IMAGE}
COPY --from=build /opt/java /opt/java
COPY --from=build /app /app
COPY --from=build /lib-tls /usr/lib
# The AOT cache is valid only for this jar and JVM, so it is created in the final image.
RUN PATH=/opt/java/bin:$PATH /app/nexusd-archive
# For data.dir. A new volume gets the owner and the mode of its mount point.
RUN install -d -o 65532 -g 65532 -m 700 /var/lib/nexusd
# Keeps the JVM below the memory limit of the container; the StatefulSet has the same options.
ENV PATH=/opt/java/bin:/usr/local/bin:/usr/bin:/bin \
    LANG=C.UTF-8 \
    # A container has its own network, so access is controlled outside of it.
    NEXUSD_APP_BIND=0.0.0.0 \
    # The data directory lies here if a volume is mounted. There is no VOLUME: Kubernetes would supply one that ends with the container.
    NEXUSD_VOLUME=/var/lib/nexusd \
    NEXUSD_JAVA_OPTS="-XX:MaxRAMPercentage=50 -XX:NewRatio=5 -XX:MaxDirectMemorySize=64m -XX:MaxMetaspaceSize=80m -XX:ReservedCodeCacheSize=48m -Xss512k -XX:+UseSerialGC -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError"
WORKDIR /app
USER 65532:65532
# Beacons, other nodes, applications, probes and metrics.
EXPOSE 5670/udp 5671 5672 9090
ENTRYPOINT ["/app/nexusd"]
