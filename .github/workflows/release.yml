# Publishes the packages that passed test.yml. Each registry has its own job, which can be run again if it fails.
# docs/internals/workflows.md lists the secrets.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions: {}

defaults:
  run:
    shell: bash

jobs:
  version:
    runs-on: ubuntu-latest
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: |
          tag=v$(jq -r .version package.json)
          [ "$tag" = "$GITHUB_REF_NAME" ] || { echo "The version in package.json needs the tag $tag."; exit 1; }

  test:
    needs: version
    uses: ./.github/workflows/test.yml
    permissions:
      contents: read
    with:
      release: true
    secrets:
      MAVEN_GPG_KEY: ${{ secrets.MAVEN_GPG_KEY }}
      MAVEN_GPG_PASSPHRASE: ${{ secrets.MAVEN_GPG_PASSPHRASE }}

  npm:
    needs: test
    runs-on: ubuntu-latest
    environment: release
    permissions:
      id-token: write
    steps:
      - id: registry
        run: echo "url=$(npm config get registry)" >>"$GITHUB_OUTPUT"
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          registry-url: ${{ steps.registry.outputs.url }}
      - uses: actions/download-artifact@v7
        with:
          name: release
      - run: npm publish ./npm/*.tgz --provenance --access public
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}

  pypi:
    needs: test
    runs-on: ubuntu-latest
    environment: release
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
      - uses: pypa/gh-action-pypi-publish@release/v1
        with:
          packages-dir: python

  maven:
    needs: test
    runs-on: ubuntu-latest
    environment: release
    timeout-minutes: 90
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
      - name: Upload the bundle, and wait until it is published
        env:
          API: https://central.sonatype.com/api/v1/publisher
          MAVEN_CENTRAL_TOKEN: ${{ secrets.MAVEN_CENTRAL_TOKEN }}
        run: |
          token=$(printf %s "${MAVEN_CENTRAL_TOKEN:?Add this secret to the environment.}" | base64 -w0)
          post() { curl -sS --fail-with-body -X POST -H "Authorization: Bearer $token" -o response "$@" || { cat response; exit 1; }; }
          post --form bundle=@maven/bundle.zip "$API/upload?publishingType=AUTOMATIC"
          id=$(cat response)
          while post --retry 5 "$API/status?id=$id"; do
            case $(jq -r .deploymentState response) in
              PUBLISHED) exit ;;
              PENDING | VALIDATING | VALIDATED | PUBLISHING) sleep 20 ;;
              *) cat response; exit 1 ;;
            esac
          done

  archives:
    needs: test
    runs-on: ubuntu-latest
    environment: release
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
      - run: gh release create "$GITHUB_REF_NAME" archives/* --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}

  go:
    # The module's install command downloads the archives.
    needs: archives
    runs-on: ubuntu-latest
    environment: release
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
      - uses: actions/download-artifact@v7
        with:
          name: release
          path: dist/release
      - name: Tag the module in a commit that is on no branch
        run: |
          rm -r packages/go
          cp -R dist/release/go/module packages/go
          git add packages/go
          git -c "user.name=$GITHUB_ACTOR" -c "user.email=$GITHUB_ACTOR_ID+$GITHUB_ACTOR@users.noreply.github.com" \
            commit -m "Release the Go module $GITHUB_REF_NAME"
          git push origin "HEAD:refs/tags/packages/go/$GITHUB_REF_NAME"

  image:
    needs: test
    runs-on: ubuntu-latest
    environment: release
    timeout-minutes: 90
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      - run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          image=ghcr.io/${GITHUB_REPOSITORY,,}
          docker buildx build --push --platform linux/amd64,linux/arm64 --tag "$image:${GITHUB_REF_NAME#v}" --tag "$image:latest" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
        env:
          GH_TOKEN: ${{ github.token }}
