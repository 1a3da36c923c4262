# Builds Roost from this clone, and runs a cluster of three nodes in one container:
#   docker build -t roost .
#   docker run -it --rm --name roost -v roost-demo:/var/lib/roost -p 127.0.0.1:8001-8003:8001-8003 -p 127.0.0.1:9001-9003:9001-9003 roost
# For servers, dist/build makes a much smaller image: see docs/operating/installing.md.
FROM swift:6.3.1-bookworm

WORKDIR /usr/src/roost
COPY start ./
RUN ./start --packages && rm -rf /var/lib/apt/lists/*

# With `--build-arg BUILD=--quick`, the build takes half as long and the program is slow.
ARG BUILD=
COPY . ./
RUN tools/toolchain/progress tools/compile roost $BUILD \
    && install .build/release/roost dist/docker/start-cluster /usr/local/bin/ \
    && install -D -m 644 -t /etc/roost dist/docker/cluster.json \
    && rm -rf .build /root/.cache \
    && useradd --uid 10001 --home-dir /var/lib/roost roost \
    && install -d -m 700 -o roost -g roost /var/lib/roost

USER roost
WORKDIR /var/lib/roost
VOLUME /var/lib/roost
EXPOSE 8001-8003 9001-9003
CMD ["start-cluster"]
