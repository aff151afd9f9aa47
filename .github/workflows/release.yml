# Publishes the packages that passed test.yml. What can be undone comes first. Each registry has its own job, which checks
# what is already published, so that it can be run again. RELEASING.md lists the settings.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions: {}

defaults:
  run:
    shell: bash

env:
  CENTRAL_API: https://central.sonatype.com/api/v1/publisher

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
      - name: Check that the examples name these packages
        env:
          WITHOUT_MAVEN: ${{ vars.WITHOUT_MAVEN == 'true' }}
          MAVEN_GROUP: ${{ vars.MAVEN_GROUP }}
        run: |
          refuse() { echo "$1 See \"The installation steps\" in RELEASING.md."; exit 1; }
          grep -qF "github.com/$GITHUB_REPOSITORY/packages/go" examples/go-franz/go.mod || refuse "The examples do not name $GITHUB_REPOSITORY."
          group=${MAVEN_GROUP:-io.github.${GITHUB_REPOSITORY_OWNER,,}}
          pom=$(cat examples/junit-kafka-clients/pom.xml)
          if [[ $pom == *'<ottla.repository>'* ]]; then
            [ "$WITHOUT_MAVEN" = true ] || refuse 'The examples take the Java packages from a clone.'
          elif [ "$WITHOUT_MAVEN" = true ]; then
            refuse 'The examples name Java packages that this release would not publish.'
          else
            [[ $pom == *"<groupId>$group<"* ]] || refuse "The examples do not name the Maven group $group."
          fi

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

  # Without Maven, only the steps are skipped, because a skipped job would also skip the jobs that need it.
  validate-maven:
    needs: test
    runs-on: ubuntu-latest
    environment: release
    timeout-minutes: 60
    permissions:
      contents: read
    outputs:
      deployment: ${{ steps.validate.outputs.deployment }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        if: vars.WITHOUT_MAVEN != 'true'
        with:
          name: release
          path: dist/release
      - id: validate
        if: vars.WITHOUT_MAVEN != 'true'
        run: |
          deployment=$(bash .ci/central validate dist/release)
          echo "deployment=$deployment" >>"$GITHUB_OUTPUT"
        env:
          MAVEN_CENTRAL_TOKEN: ${{ secrets.MAVEN_CENTRAL_TOKEN }}

  build-images:
    needs: test
    runs-on: ubuntu-latest
    environment: release
    timeout-minutes: 90
    permissions:
      contents: read
      packages: write
    outputs:
      digest: ${{ steps.build.outputs.digest }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - id: build
        name: Build both images, and push them without a tag
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx build --platform linux/amd64,linux/arm64 --metadata-file "$RUNNER_TEMP/image.json" \
            --output "type=image,name=ghcr.io/${GITHUB_REPOSITORY,,},push-by-digest=true,name-canonical=true,push=true" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
          digest=$(jq -er '."containerimage.digest"' "$RUNNER_TEMP/image.json")
          echo "digest=$digest" >>"$GITHUB_OUTPUT"
        env:
          GH_TOKEN: ${{ github.token }}

  # The other registries wait for npm, whose trusted publisher may have expired.
  npm:
    needs: [validate-maven, build-images]
    runs-on: ubuntu-latest
    environment: release
    permissions:
      id-token: write
    steps:
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          package-manager-cache: false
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
            # Only at this level does npm print why its token exchange was refused.
            npm publish "$tarball" --access public --loglevel verbose || {
              echo 'The publication failed. See "If npm refuses the workflow" in RELEASING.md.'
              exit 1
            }
          elif [ "$published" != "sha512-$(openssl dgst -sha512 -binary "$tarball" | base64 -w0)" ]; then
            echo "npm has $version from another build. Release a new version."
            exit 1
          fi

  pypi:
    needs: npm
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
    needs: [npm, validate-maven]
    if: needs.validate-maven.outputs.deployment != ''
    runs-on: ubuntu-latest
    environment: release
    timeout-minutes: 90
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: bash .ci/central publish "$DEPLOYMENT"
        env:
          MAVEN_CENTRAL_TOKEN: ${{ secrets.MAVEN_CENTRAL_TOKEN }}
          DEPLOYMENT: ${{ needs.validate-maven.outputs.deployment }}

  archives:
    needs: npm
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
    needs: [npm, build-images]
    runs-on: ubuntu-latest
    environment: release
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Tag the images, unless the tag exists
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          image=ghcr.io/${GITHUB_REPOSITORY,,}
          version=${GITHUB_REF_NAME#v}
          docker buildx imagetools inspect "$image:$version" || docker buildx imagetools create --tag "$image:$version" "$image@$DIGEST"
          # Running an older release again must not move `latest` back.
          newest=$(git ls-remote --tags origin | sed -nE 's|.*\srefs/tags/v([0-9]+\.[0-9]+\.[0-9]+)$|\1|p' | sort -V | tail -n 1)
          [ "$newest" != "$version" ] || docker buildx imagetools create --tag "$image:latest" "$image:$version"
        env:
          GH_TOKEN: ${{ github.token }}
          DIGEST: ${{ needs.build-images.outputs.digest }}
