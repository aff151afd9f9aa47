FROM node:24-slim AS build
WORKDIR /opt/ottla
COPY . .
# `npm ci` also builds, and leaves a code cache for the Node.js of this image.
RUN npm ci --no-audit --no-fund && npm prune --omit=dev --ignore-scripts --no-audit --no-fund

FROM node:24-slim
COPY --from=build /opt/ottla/package.json /opt/ottla/LICENSE /opt/ottla/
COPY --from=build /opt/ottla/node_modules /opt/ottla/node_modules
COPY --from=build /opt/ottla/dist/bundle /opt/ottla/dist/bundle
RUN ln -s /opt/ottla/dist/bundle/main.cjs /usr/local/bin/ottla && install -d -o node -g node /var/lib/ottla

# The image's user `node`, by number so that Kubernetes can verify `runAsNonRoot`.
USER 1000:1000
# The data goes to ./data, inside the volume.
WORKDIR /var/lib/ottla
VOLUME /var/lib/ottla
EXPOSE 9092
HEALTHCHECK --interval=10s --timeout=10s --start-period=30s CMD ["ottla", "wait", "--bootstrap", "127.0.0.1:9092", "--timeout", "5"]
# No shell is involved, so the broker is process 1 and receives SIGTERM. Arguments of `docker run` are appended.
# On 0.0.0.0 the HTTP API is off. Append --http, or set KAFKA_OTTLA_HTTP_ENABLE=true, to turn it on.
ENTRYPOINT ["ottla", "--host", "0.0.0.0"]
