appId: org.brokerbench.app
productName: Brokerbench
copyright: Copyright the Brokerbench authors
electronVersion: 45.4.1
directories:
  output: dist
  buildResources: assets
files:
  - out/**
  - '!out/types'
  - '!out/compiled'
  - '!out/.stamps'
  # The library and the client for other programs.
  - '!out/preload/{client,library}.cjs'
  - '!out/preload/chunks'
  - '!**/node_modules/**/*.map'
  - package.json
  - LICENSE
  - assets/icon.png
  # Where the codecs of both processors are installed (see beforePack), each program takes its own.
  - '!**/node_modules/**/*-${platform}-!(${arch}|${arch}-*)/**'
asarUnpack:
  # Native codecs are opened by path.
  - '**/*.node'
  # `brokerbench help manual` opens it in a browser.
  - out/renderer/manual/**
# Links such as kafka://broker.example:9092/orders. For Windows, packaging/installer.nsh registers them.
protocols:
  name: Kafka cluster
  schemes: [kafka]
# packaging/build-installers.mjs gives a release the address of its updates.
publish: null
npmRebuild: false
beforePack: packaging/native-codecs.mjs
afterAllArtifactBuild: packaging/release-files.mjs
# The window speaks English; Chromium's own texts in fifty other languages would be a tenth of the installer.
electronLanguages: [en, en-US]
compression: maximum
artifactName: ${name}-${version}-${os}-${arch}.${ext}
# The runtime that needs no libfuse2, which newer distributions lack.
toolsets:
  appimage: 1.0.3
# The deb and rpm need a homepage: packaging/build-installers.mjs gives the repository's address.
linux:
  category: Development
  extraResources:
    - from: packaging/linux-command.sh
      to: linux-command.sh
  icon: icons
  executableName: brokerbench
  syncDesktopName: true
  maintainer: The Brokerbench authors
  synopsis: A desktop workbench for Kafka-style brokers
  target:
    - target: AppImage
      arch: [x64, arm64]
    - target: deb
      arch: [x64, arm64]
    - target: rpm
      arch: [x64, arm64]
  desktop:
    entry:
      Keywords: kafka;broker;topic;consumer;
# An update replaces the file, so its name has no version.
appImage:
  artifactName: ${name}-${os}-${arch}.${ext}
deb:
  packageCategory: devel
  afterInstall: packaging/linux-after-install.sh
  afterRemove: packaging/linux-after-remove.sh
  fpm:
    - --deb-compression-level=9
    - LICENSE=/usr/share/doc/brokerbench/copyright
    - packaging/brokerbench.service=/usr/lib/systemd/system/brokerbench.service
  # electron-builder's list, and what Chromium loads at its start besides. Without a desktop, nothing else brings it.
  depends:
    - libgtk-3-0 | libgtk-3-0t64
    - libnotify4
    - libnss3
    - libxss1
    - libxtst6
    - xdg-utils
    - libatspi2.0-0 | libatspi2.0-0t64
    - libuuid1
    - libsecret-1-0
    - libasound2 | libasound2t64
    - libgbm1
    - libdrm2
rpm:
  afterInstall: packaging/linux-after-install.sh
  afterRemove: packaging/linux-after-remove.sh
  fpm:
    # Other programs with the same Electron would have the same links, and could not be installed beside this one.
    - --rpm-rpmbuild-define=_build_id_links none
    - packaging/brokerbench.service=/usr/lib/systemd/system/brokerbench.service
  # electron-builder's list, and the same besides. openSUSE has other names for some.
  depends:
    - (gtk3 or libgtk-3-0)
    - (libnotify or libnotify4)
    - (nss or mozilla-nss)
    - (libXScrnSaver or libXss1)
    - (libXtst or libXtst6)
    - xdg-utils
    - at-spi2-core
    - (libuuid or libuuid1)
    - (alsa-lib or libasound2)
    - (mesa-libgbm or libgbm1)
    - (libdrm or libdrm2)
mac:
  category: public.app-category.developer-tools
  icon: icon.icns
  hardenedRuntime: true
  extendInfo:
    # Shown when macOS asks for permission to reach the local network.
    NSLocalNetworkUsageDescription: Brokerbench connects to the Kafka clusters and related services that you add on your local network.
  # Signed with the identity, and notarized with the keys, that the environment names (CSC_LINK, APPLE_API_KEY and others).
  target:
    - target: dmg
      arch: [arm64, x64]
    # For updates.
    - target: zip
      arch: [arm64, x64]
win:
  icon: icon.ico
  # Signed with the certificate that the environment names (WIN_CSC_LINK).
  target:
    - target: nsis
      arch: [x64, arm64]
nsis:
  include: packaging/installer.nsh
  oneClick: false
  allowToChangeInstallationDirectory: true
  # One installer for each processor.
  buildUniversalInstaller: false
  # Updates download the whole installer, which is smaller if it need not be made of parts.
  differentialPackage: false
# Switches in the packaged program that nobody can turn on again from outside (Electron's fuses).
electronFuses:
  runAsNode: false
  enableNodeOptionsEnvironmentVariable: false
  enableNodeCliInspectArguments: false
  # The app has no cookies, and their encryption would ask the keychain at every start.
  enableCookieEncryption: false
  # Where the system has it: macOS and Windows.
  enableEmbeddedAsarIntegrityValidation: true
  onlyLoadAppFromAsar: true
  loadBrowserProcessSpecificV8Snapshot: false
  grantFileProtocolExtraPrivileges: false
  # Setting them breaks the signature that Electron comes with, and Apple silicon starts nothing unsigned. An identity signs again later.
  resetAdHocDarwinSignature: true
