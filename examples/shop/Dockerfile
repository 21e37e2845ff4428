# One target for each service. The context is the root of the repository, which has the clients.
FROM maven:3.10-eclipse-temurin-25 AS orders-build
COPY . /src
RUN mvn -B -ntp -q -f /src/examples/shop -Dmaven.javadoc.skip -pl orders -am package

FROM eclipse-temurin:25-jre AS orders
COPY --from=orders-build /src/examples/shop/orders/target/orders.jar /
USER 65532
CMD ["java", "-jar", "/orders.jar"]

FROM golang:1 AS pricing-build
COPY . /src
RUN CGO_ENABLED=0 go -C /src/examples/shop/pricing build -o /pricing

FROM scratch AS pricing
COPY --from=pricing-build /pricing /
USER 65532
CMD ["/pricing"]

FROM python:3.15-slim AS billing
COPY clients/python /client
RUN pip install --no-cache-dir /client
COPY examples/shop/billing/billing.py /
USER 65532
CMD ["python", "/billing.py"]

FROM python:3.15-slim AS sensor
COPY examples/shop/sensor /sensor
RUN pip install --no-cache-dir -r /sensor/requirements.txt
USER 65532
# The first process of a container ignores SIGTERM unless it has a handler.
STOPSIGNAL SIGINT
CMD ["python", "/sensor/sensor.py"]

FROM node:26-slim AS display-build
COPY . /src
WORKDIR /src/clients/js
RUN npm ci && npm pack --pack-destination /tmp

FROM node:26-slim AS display
WORKDIR /app
COPY --from=display-build /tmp/nexusd-client-*.tgz /tmp/
RUN npm install /tmp/nexusd-client-*.tgz
COPY examples/shop/display/display.mjs .
USER 65532
CMD ["node", "display.mjs"]
