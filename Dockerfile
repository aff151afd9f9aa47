FROM node:26-slim AS base
# Many health checks call `nc -z`, `curl` or `wget`.
RUN apt-get update && apt-get install -y --no-install-recommends curl netcat-openbsd wget && apt-get clean && rm -rf /var/lib/apt/lists/*

FROM node:26-slim AS build
WORKDIR /opt/ottla
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY . .
# The build leaves a code cache for the Node.js of this image.
RUN npm run build && node image/build.ts && npm prune --omit=dev --ignore-scripts --no-audit --no-fund

FROM base
COPY --from=build /opt/ottla/package.json /opt/ottla/LICENSE /opt/ottla/
COPY --from=build /opt/ottla/node_modules /opt/ottla/node_modules
COPY --from=build /opt/ottla/dist/bundle /opt/ottla/dist/bundle
COPY --from=build /opt/ottla/dist/image /opt/ottla/image
RUN bash /opt/ottla/image/install.sh

# The image's user `node`, by number so that Kubernetes can verify `runAsNonRoot`.
USER 1000:1000
# The data goes to /var/lib/ottla/data, unless a volume is mounted where another Kafka image keeps its data.
WORKDIR /var/lib/ottla
VOLUME /var/lib/ottla
EXPOSE 9092
HEALTHCHECK --interval=10s --timeout=10s --start-period=30s CMD ["node", "/opt/ottla/image/health.cjs"]
# The script replaces itself with the broker, which is therefore process 1. Any other program runs under bin/init.
ENTRYPOINT ["/opt/ottla/image/bin/entrypoint"]
