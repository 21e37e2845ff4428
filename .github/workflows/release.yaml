name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

jobs:
  files:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    outputs:
      version: ${{ steps.names.outputs.version }}
      image: ${{ steps.names.outputs.image }}
    steps:
      - uses: actions/checkout@v5
      - id: names
        name: Compare the tag with the version
        run: |
          version=$(scripts/nexusd-version)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "The tag is $GITHUB_REF_NAME, but the version is $version. Run scripts/nexusd-version, commit, and tag that commit." >&2
            exit 1
          fi
          echo "version=$version" >>"$GITHUB_OUTPUT"
          echo "image=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_OUTPUT"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v6
        with:
          node-version-file: package.json
      - uses: actions/setup-python@v6
      - uses: actions/setup-go@v6
        with:
          go-version-file: clients/go/go.mod
          cache-dependency-path: clients/go/go.sum
      - name: Install Maven
        run: |
          echo "$(./mvnw --version | sed -n 's/^Maven home: //p')/bin" >>"$GITHUB_PATH"
      - name: Check the libraries of the clients for known vulnerabilities
        run: |
          go -C clients/go run golang.org/x/vuln/cmd/govulncheck@latest ./...
          npm audit --prefix clients/js --omit=dev
          pipx run --python python3 pip-audit clients/python
      - run: scripts/nexusd-release --verify --without-image
      - name: Check that no package was left out
        run: |
          ls dist/nexusd-client-*.tgz dist/*.whl
          jar --list --file dist/nexusd-[0-9]*[0-9].jar | grep -x console/index.html
      - uses: actions/upload-artifact@v6
        with:
          name: dist
          path: dist

  # Each image is built on its own architecture, because the build trains the AOT cache by running the daemon.
  image:
    needs: files
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    permissions:
      contents: read
      packages: write
    env:
      TAG: ${{ needs.files.outputs.image }}:${{ needs.files.outputs.version }}-${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v5
      - run: docker build --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --tag "$TAG" .
      - run: docker run --rm "$TAG" --version
      - name: Check that the image has the console
        run: |
          docker run --rm --entrypoint cat "$TAG" /app/nexusd.jar >image.jar
          unzip -l image.jar console/index.html
      - name: Push the image
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker push "$TAG"

  publish:
    needs: [files, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      packages: write
    env:
      VERSION: ${{ needs.files.outputs.version }}
      IMAGE: ${{ needs.files.outputs.image }}
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: dist
          path: dist
      - name: Publish one image for both architectures
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx imagetools create --tag "$IMAGE:$VERSION" "$IMAGE:$VERSION-amd64" "$IMAGE:$VERSION-arm64"
      - name: Publish the chart with that image as its default
        run: |
          tar --extract --file "dist/nexusd-chart-$VERSION.tgz"
          yq --inplace '.image.repository = strenv(IMAGE)' nexusd/values.yaml
          helm package nexusd
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm push "nexusd-$VERSION.tgz" "oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
      - name: Publish the files
        run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --title "NexusD $VERSION" --notes-file dist/RELEASE-NOTES.md dist/*
