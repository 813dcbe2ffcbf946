# See docs/internals/releasing.md.
name: release
on:
  push:
    tags: ['v*']
  # A manual or weekly run builds and tries everything, and publishes nothing, even on a tag.
  workflow_dispatch:
  schedule:
    - cron: '17 3 * * 1'
permissions:
  contents: read
jobs:
  version:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      version: ${{ steps.check.outputs.version }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - id: check
        name: Check that a tag matches package.json
        run: |
          node --input-type=module >> "$GITHUB_OUTPUT" <<'JS'
          import manifest from './package.json' with { type: 'json' }
          import { checkTag } from './packaging/build-installers.mjs'
          checkTag(process.env, manifest.version)
          console.log(`version=${manifest.version}`)
          JS
  test:
    needs: version
    uses: ./.github/workflows/test.yml
    with:
      systems: '["ubuntu-latest"]'
  # Only reported, because the quick tier has yet to pass on these systems.
  test-other-systems:
    needs: version
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
        node: [20, 24]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    continue-on-error: true
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
      - run: npm test
  test-full:
    needs: version
    uses: ./.github/workflows/test-full.yml
  build:
    needs: version
    strategy:
      fail-fast: false
      matrix:
        # Each builds for both processors.
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    # Maximum compression and notarization are slow.
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: npm ci
      - run: npm run build
      - if: runner.os == 'Linux'
        run: sudo apt-get update -q && sudo apt-get install -qy --no-install-recommends rpm
      # Certificates that the project does not have arrive as empty texts, and are left out.
      - run: node packaging/build-installers.mjs
        env:
          CSC_LINK: ${{ runner.os == 'macOS' && secrets.MAC_CERTIFICATE || '' }}
          CSC_KEY_PASSWORD: ${{ runner.os == 'macOS' && secrets.MAC_CERTIFICATE_PASSWORD || '' }}
          APPLE_ID: ${{ secrets.APPLE_ID }}
          APPLE_APP_SPECIFIC_PASSWORD: ${{ secrets.APPLE_APP_SPECIFIC_PASSWORD }}
          APPLE_TEAM_ID: ${{ secrets.APPLE_TEAM_ID }}
          WIN_CSC_LINK: ${{ secrets.WINDOWS_CERTIFICATE }}
          WIN_CSC_KEY_PASSWORD: ${{ secrets.WINDOWS_CERTIFICATE_PASSWORD }}
      - uses: actions/upload-artifact@v4
        with:
          name: installers-${{ runner.os }}
          if-no-files-found: error
          path: |
            dist/*.AppImage
            dist/*.deb
            dist/*.rpm
            dist/*.dmg
            dist/*.zip
            dist/*.exe
            dist/*.blockmap
            dist/latest*.yml
            dist/*.cdx.json
            dist/SHA256SUMS-*
  # On machines that have built nothing, so that whatever an installer forgets is missing.
  install:
    needs: build
    # One system's failed build must not skip the others' trials. Its own trials fail at the download.
    if: ${{ !cancelled() && needs.build.result != 'skipped' }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, system: Linux, container: 'debian:12' }
          - { os: ubuntu-24.04-arm, system: Linux, container: 'debian:12' }
          - { os: ubuntu-latest, system: Linux, container: 'fedora:latest' }
          - { os: ubuntu-24.04-arm, system: Linux, container: 'fedora:latest' }
          - { os: macos-latest, system: macOS }
          - { os: macos-15-intel, system: macOS }
          - { os: windows-latest, system: Windows }
          - { os: windows-11-arm, system: Windows }
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: actions/download-artifact@v4
        with:
          name: installers-${{ matrix.system }}
          path: dist
      - if: matrix.container == 'debian:12'
        run: apt-get update -q && apt-get install -qy --no-install-recommends xvfb xauth
      - if: matrix.container == 'fedora:latest'
        run: dnf install -qy xorg-x11-server-Xvfb xauth which
      - run: ${{ matrix.system == 'Linux' && 'xvfb-run -a' || '' }} node packaging/try-installation.mjs dist
        env:
          EXPECT_NOTARIZED: ${{ secrets.MAC_CERTIFICATE != '' && secrets.APPLE_ID != '' }}
  npm:
    needs: version
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: npm ci
      - run: npm pack
      - run: sha256sum brokerbench-*.tgz > SHA256SUMS-npm
      - uses: actions/upload-artifact@v4
        with:
          name: npm
          if-no-files-found: error
          path: |
            brokerbench-*.tgz
            SHA256SUMS-npm
  try-npm:
    needs: npm
    strategy:
      fail-fast: false
      matrix:
        include:
          # The oldest Node that the package supports, on Debian 10, which has the oldest supported glibc (2.28).
          - { os: ubuntu-latest, node: '20.19.0', image: 'buildpack-deps:buster' }
          - { os: ubuntu-24.04-arm, node: '24' }
          - { os: macos-latest, node: '24' }
          - { os: macos-15-intel, node: '24' }
          - { os: windows-latest, node: '24' }
          - { os: windows-11-arm, node: '24' }
    runs-on: ${{ matrix.os }}
    # Without an image, the job runs on the runner itself. --init reaps a detached cluster that has stopped.
    container: { image: '${{ matrix.image }}', options: --init }
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
      - uses: actions/download-artifact@v4
        with:
          name: npm
      - run: node packaging/try-package.mjs brokerbench-*.tgz
        shell: bash
  image:
    needs: [version, npm]
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, arch: amd64 }
          - { os: ubuntu-24.04-arm, arch: arm64 }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    defaults:
      run:
        # Naming the shell turns on pipefail.
        shell: bash
    env:
      IMAGE: brokerbench:${{ needs.version.outputs.version }}
      FILE: brokerbench-${{ needs.version.outputs.version }}-image-${{ matrix.arch }}.tar.gz
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: npm
      - run: docker build -f packaging/image/Dockerfile -t "$IMAGE" -t brokerbench:latest .
      - run: docker save "$IMAGE" brokerbench:latest | gzip > "$FILE"
      - run: sha256sum "$FILE" > SHA256SUMS-image-${{ matrix.arch }}
      - uses: actions/upload-artifact@v4
        with:
          name: image-${{ matrix.arch }}
          if-no-files-found: error
          path: |
            ${{ env.FILE }}
            SHA256SUMS-image-*
      # The trial must get the image from the file.
      - run: docker image rm "$IMAGE" brokerbench:latest
      - run: sudo apt-get update -q && sudo apt-get install -qy --no-install-recommends kcat
      - run: packaging/try-image.sh "$FILE"
  # One machine builds the wheels and the jars of every platform, with official Node builds whose checksums it verifies.
  packages:
    needs: version
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - run: npm run package:python -- --release
      - run: npm run package:jvm -- --release
      - run: pipx run twine==7.0.0 check --strict dist/*.whl
      - run: sha256sum -- *.whl *-maven.zip > SHA256SUMS-packages
        working-directory: dist
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          if-no-files-found: error
          path: |
            dist/*.whl
            dist/*-maven.zip
            dist/SHA256SUMS-packages
  try-packages:
    needs: packages
    strategy:
      fail-fast: false
      matrix:
        include:
          # The oldest Python, pytest and glibc (2.28) that the wheel supports.
          - { os: ubuntu-latest, pytest: 'pytest==7.0.1', image: 'python:3.10-buster' }
          - { os: ubuntu-24.04-arm }
          - { os: macos-latest }
          - { os: macos-15-intel }
          - { os: windows-latest }
          - { os: windows-11-arm }
    runs-on: ${{ matrix.os }}
    container: { image: '${{ matrix.image }}', options: --init }
    timeout-minutes: 20
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
      - if: ${{ !matrix.image }}
        uses: actions/setup-python@v5
        with:
          python-version: '3.x'
      - uses: actions/download-artifact@v4
        with:
          name: packages
          path: dist
      # pip chooses the wheel by its tag.
      - run: python -m pip install --no-index --pre --find-links dist brokerbench
      - run: python -m pip install ${{ matrix.pytest || 'pytest' }}
      - run: python -m pytest test/python/test_cluster.py
      - uses: actions/setup-java@v4
        with:
          distribution: microsoft
          java-version: 17
      # The library chooses its runtime among those of all platforms.
      - run: jar xf dist/*-maven.zip && mkdir jars && cp org/brokerbench/*/*/*.jar jars
      - run: java -cp 'jars/*' test/jvm/plain/Probe.java
  checksums:
    needs: [build, npm, image, packages]
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - run: sha256sum --check --strict SHA256SUMS-*
  publish:
    needs: [test, test-full, install, try-npm, image, try-packages, checksums]
    if: github.event_name == 'push' && github.ref_type == 'tag'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          path: release
          merge-multiple: true
      - run: gh release create "$TAG" release/* --verify-tag --repo "$REPOSITORY" --title "Brokerbench ${TAG#v}" --notes "$NOTES" --prerelease="$IS_EARLY"
        env:
          NOTES: >-
            [The changelog](${{ github.server_url }}/${{ github.repository }}/blob/${{ github.ref_name }}/CHANGELOG.md) lists what is new. Read its upgrade steps before you update.
          # Programs update to the latest release, which must not be one such as v1.0.0-beta.1.
          IS_EARLY: ${{ contains(github.ref_name, '-') }}
          GH_TOKEN: ${{ github.token }}
          REPOSITORY: ${{ github.repository }}
          TAG: ${{ github.ref_name }}
