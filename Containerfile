# One image for nodes, the gateway with its console, and all other programs.
#
#   docker build -f Containerfile -t localhost/pawl .
#
# docs/reference/containers.md describes it.
ARG BASE=debian:trixie-slim

# Debian does not have the toolchains that pawl requires. Each stage fetches those that it needs.
FROM ${BASE} AS tools
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        ca-certificates p11-kit python3-venv
ENV PATH=/root/.cache/pawl/toolchains/bin:$PATH \
    NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt \
    PIP_CERT=/etc/ssl/certs/ca-certificates.crt
WORKDIR /src
COPY .python-version ./
COPY scripts/common.sh scripts/install-conda scripts/install-toolchains scripts/

FROM tools AS console
RUN scripts/install-toolchains node
WORKDIR /src/console
COPY console/package.json console/package-lock.json ./
RUN npm ci --no-audit --no-fund --loglevel=error
COPY console ./
COPY examples/patterns ../examples/patterns
RUN npm run build

FROM tools AS manual
RUN scripts/install-toolchains python
COPY packaging/manual/requirements.txt ./
RUN python3 -m venv /mkdocs && /mkdocs/bin/pip install --quiet --requirement requirements.txt
COPY . ./
RUN /mkdocs/bin/mkdocs build

# pawl init copies an SDK into each project.
FROM tools AS sdks
RUN scripts/install-toolchains python node java maven
COPY scripts/pack-sdks scripts/
COPY docs/reference/openapi.json docs/reference/
COPY sdk sdk
RUN scripts/pack-sdks

FROM tools AS backup-tools
ARG TARGETARCH
COPY scripts/build-backup-tools scripts/
COPY packaging/backup-tools packaging/backup-tools
RUN scripts/build-backup-tools $TARGETARCH

FROM tools AS programs
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        binutils ccache libc6-dev make ninja-build pkgconf libbrotli-dev libcsv-dev libexpat1-dev \
        libcurl4-openssl-dev libgnutls28-dev libjansson-dev liblmdb-dev libmicrohttpd-dev \
        libmsgpack-dev libnng-dev libonig-dev librdkafka-dev libseccomp-dev libsodium-dev libssl-dev \
        libxxhash-dev libyaml-dev libzstd-dev zlib1g-dev libcjose-dev libmariadb-dev libpq-dev \
        libutf8proc-dev
RUN scripts/install-toolchains gcc cmake
COPY CMakeLists.txt ./
COPY cmake cmake
COPY raft raft
COPY proto proto
COPY runtime runtime
COPY wire wire
COPY workflow workflow
COPY node node
COPY client client
COPY programs programs
COPY examples examples
COPY packaging packaging
COPY docs docs
RUN --mount=type=cache,target=/ccache export CCACHE_DIR=/ccache \
    && cmake -G Ninja -B /build -DCMAKE_BUILD_TYPE=Release -DCMAKE_INSTALL_PREFIX=/usr \
        -DBUILD_TESTING=OFF \
    && cmake --build /build --target programs
COPY README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md ./
COPY --from=console /src/console/dist console/dist
COPY --from=manual /src/build/manual build/manual
COPY --from=sdks /src/build/sdk-packages build/sdk-packages
COPY --from=backup-tools /src/build/backup-tools build/backup-tools
RUN for component in node kafka sql; do \
        DESTDIR=/install cmake --install /build --strip --component $component || exit; \
    done
# The packages of the libraries that the programs link. Their names differ between Debian releases.
# The loader is left out: libc6 has it, and dpkg would also print its diversion.
RUN objdump -p /install/usr/bin/* | awk '$1 == "NEEDED" && $2 ~ /^lib/ {print "*/" $2}' | sort -u \
    | xargs dpkg --search | cut -d : -f 1 | sort -u >/libraries

FROM ${BASE} AS empty
# A new named volume gets the owner of the directory on which it is mounted.
RUN groupadd --gid 10001 pawl \
    && useradd --uid 10001 --gid pawl --home-dir /var/lib/pawl --shell /usr/sbin/nologin \
        --no-log-init pawl \
    && install -d -o pawl -g pawl -m 700 /var/lib/pawl /etc/pawl/secrets /mnt/pawl-files \
        /var/backups/pawl /mnt/pawl-archive

LABEL org.opencontainers.image.title=pawl \
      org.opencontainers.image.description="A replicated workflow engine"
ENV PAWLD_DATA=/var/lib/pawl \
    PAWLD_LISTEN_CLIENT=0.0.0.0:4770 \
    PAWLD_LISTEN_PEER=0.0.0.0:4771 \
    PAWLD_HTTP=0.0.0.0:4779 \
    PAWL_SERVE_DATA=/var/lib/pawl \
    PAWL_GATEWAY_LISTEN=0.0.0.0:4780 \
    PAWL_STATS_LISTEN=0.0.0.0:4781 \
    PAWL_STATS_DATA=/var/lib/pawl \
    PAWL_TRACES_LISTEN=0.0.0.0:4782 \
    PAWL_TRACES_DATA=/var/lib/pawl \
    PAWL_KAFKA_LISTEN=0.0.0.0:4783 \
    PAWL_SSO_LISTEN=0.0.0.0:4784 \
    PAWL_HOOKS_LISTEN=0.0.0.0:4785 \
    PAWL_HOOKS_MONITOR=0.0.0.0:4786 \
    PAWL_SQL_LISTEN=0.0.0.0:4788
EXPOSE 4770 4771 4779 4780 4781 4782 4783 4784 4785 4786 4788
CMD ["pawld"]

# scripts/release builds the image for arm64 this way, so that nothing compiles under emulation.
# The build context `packages` has the output of scripts/package, for the Debian release of BASE.
FROM empty AS packaged
RUN --mount=type=bind,from=packages,target=/packages apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        -o 'DPkg::Options::=--path-include=/usr/share/doc/pawl/*' \
        ca-certificates /packages/pawl*.deb \
    && rm -r /var/lib/apt/lists/*
USER 10001:10001

FROM empty
COPY --from=programs /libraries /usr/share/pawl/libraries
RUN apt-get update && DEBIAN_FRONTEND=noninteractive xargs -a /usr/share/pawl/libraries \
        apt-get install -y --no-install-recommends ca-certificates tzdata \
    && rm -r /var/lib/apt/lists/*
COPY --from=programs /install/usr /usr
# Numeric, so that Kubernetes can verify runAsNonRoot.
USER 10001:10001
