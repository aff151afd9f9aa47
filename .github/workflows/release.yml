# Publishes the packages that passed test.yml. Each registry has its own job, which checks what is already published, so
# that it can be run again. docs/internals/workflows.md lists the secrets.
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
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          package-manager-cache: false
      - name: Install an npm that supports trusted publishing
        run: npm install --global 'npm@^11.5.1'
      - uses: actions/download-artifact@v7
        with:
          name: release
      - name: Publish the tarball, unless it is published
        run: |
          version=${GITHUB_REF_NAME#v}
          tarball=./npm/ottla-$version.tgz
          # If the lookup fails for a version that exists, npm refuses to publish it again.
          published=$(npm view "ottla@$version" dist.integrity) || published=
          if [ -z "$published" ]; then
            npm publish "$tarball" --access public
          elif [ "$published" != "sha512-$(openssl dgst -sha512 -binary "$tarball" | base64 -w0)" ]; then
            echo "npm has $version from another build. Release a new version."
            exit 1
          fi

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
      - id: lookup
        name: Check whether the wheel is published
        run: |
          version=${GITHUB_REF_NAME#v}
          # If the lookup fails for a wheel that exists, PyPI does not replace it.
          if python3 -m pip download --no-deps --only-binary :all: --dest published "ottla==$version"; then
            diff -r published python || { echo "PyPI has $version from another build. Release a new version."; exit 1; }
            echo published=true >>"$GITHUB_OUTPUT"
          fi
      - if: steps.lookup.outputs.published != 'true'
        uses: pypa/gh-action-pypi-publish@release/v1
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
      - name: Upload the bundle unless it is published, and wait until it is
        env:
          API: https://central.sonatype.com/api/v1/publisher
          MAVEN_CENTRAL_TOKEN: ${{ secrets.MAVEN_CENTRAL_TOKEN }}
        run: |
          token=$(printf %s "${MAVEN_CENTRAL_TOKEN:?Add this secret to the environment.}" | base64 -w0)
          call() { curl -sS --fail-with-body -H "Authorization: Bearer $token" -o response "$@" || { cat response; exit 1; }; }
          group=$(sed -n '1s/.* with the Maven group //p' REPORT.txt)
          # If the lookup fails for a version that exists, Central does not replace it.
          if (call --retry 5 "$API/published?namespace=$group&name=ottla&version=${GITHUB_REF_NAME#v}") && jq -e .published response; then
            exit
          fi
          call --form bundle=@maven/bundle.zip "$API/upload?publishingType=AUTOMATIC"
          id=$(cat response)
          while call -X POST --retry 5 "$API/status?id=$id"; do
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
      - name: Create the release, or complete its draft
        run: |
          tag=$GITHUB_REF_NAME
          is_draft=$(gh release list --limit 1000 --json tagName,isDraft --jq ".[] | select(.tagName == \"$tag\") | .isDraft")
          case $is_draft in
            '') gh release create "$tag" archives/* --verify-tag --generate-notes ;;
            true)
              gh release upload "$tag" archives/* --clobber
              gh release edit "$tag" --draft=false
              ;;
            false)
              gh release download "$tag" --pattern SHA256SUMS --dir published
              cmp {published,archives}/SHA256SUMS || { echo "GitHub has $tag from another build. Release a new version."; exit 1; }
              ;;
            *) echo "GitHub has several releases for $tag. Delete the drafts, and run this job again."; exit 1 ;;
          esac
        env:
          GH_REPO: ${{ github.repository }}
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
          tag=refs/tags/packages/go/$GITHUB_REF_NAME
          # If the fetch fails for a tag that exists, the push is refused.
          if git fetch origin "$tag"; then
            git diff --stat --exit-code FETCH_HEAD HEAD || { echo "$tag is from another build. Release a new version."; exit 1; }
          else
            git push origin "HEAD:$tag"
          fi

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
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - name: Push the image, unless it is published
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          image=ghcr.io/${GITHUB_REPOSITORY,,}
          version=${GITHUB_REF_NAME#v}
          docker buildx imagetools inspect "$image:$version" ||
            docker buildx build --push --platform linux/amd64,linux/arm64 --tag "$image:$version" \
              --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
          # Running an older release again must not move `latest` back.
          newest=$(git ls-remote --tags origin | sed -nE 's|.*\srefs/tags/v([0-9]+\.[0-9]+\.[0-9]+)$|\1|p' | sort -V | tail -n 1)
          [ "$newest" != "$version" ] || docker buildx imagetools create --tag "$image:latest" "$image:$version"
        env:
          GH_TOKEN: ${{ github.token }}
