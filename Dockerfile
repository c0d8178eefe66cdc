# syntax=docker/dockerfile:1
# evenkeel in an image without a shell:
#   docker build --build-arg REVISION=$(git rev-parse --short HEAD) -t evenkeel .

# Cross-compile, which is faster than emulating the target platform.
FROM --platform=$BUILDPLATFORM golang:1.27-trixie AS build
# A cached image may be older than go.mod demands. Go then downloads that release.
ENV GOTOOLCHAIN=auto
WORKDIR /src
COPY go.mod go.sum ./
RUN --mount=type=cache,target=/go/pkg/mod go mod download
COPY . .
# The build context does not contain .git.
ARG REVISION=unknown
ARG TARGETOS TARGETARCH TARGETVARIANT
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache/go-build \
    GOOS=$TARGETOS GOARCH=$TARGETARCH GOARM=${TARGETVARIANT#v} make build REVISION=$REVISION
# A volume that is mounted here gets the owner of this directory.
RUN mkdir -p /out/state

# This image contains CA certificates, for token endpoints and AWS, and an unprivileged user.
FROM gcr.io/distroless/static-debian13:nonroot
ARG REVISION=unknown
ARG VERSION=unknown
LABEL org.opencontainers.image.title="evenkeel" \
      org.opencontainers.image.description="Monitors Kafka clusters and the ZooKeeper ensembles under them" \
      org.opencontainers.image.source="https://github.com/evenkeel/evenkeel" \
      org.opencontainers.image.documentation="https://github.com/evenkeel/evenkeel/blob/main/docs/install.md" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$REVISION"
COPY --from=build /src/bin/evenkeel /usr/bin/evenkeel
COPY --from=build /src/LICENSE /usr/share/doc/evenkeel/LICENSE
COPY --from=build --chown=65532:65532 /out/state /var/lib/evenkeel
# Kubernetes' runAsNonRoot needs a numeric user. The root file system may be read-only.
USER 65532:65532
VOLUME /var/lib/evenkeel
EXPOSE 9308
# No HEALTHCHECK, because the image has no HTTP client. `evenkeel check` reports Kafka's health,
# which is no reason to restart evenkeel.
ENTRYPOINT ["/usr/bin/evenkeel"]
