import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, win32 } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { archFromString, getArtifactArchName } from 'builder-util'
import { parse } from 'yaml'
import { checkTag, homepageOf, projectArguments, withoutEmpty } from '../../packaging/build-installers.mjs'
import { installation } from '../../packaging/try-installation.mjs'
import { readExamples } from '../../packaging/try-program.mjs'
import { codecsFor, unpackArguments } from '../../packaging/native-codecs.mjs'
import { listImportedPackages, onlyShipped } from '../../packaging/release-files.mjs'
import { projectFolder } from '../helpers/app/serve-process.ts'

/** electron-builder checks the whole configuration in `test/e2e/window/packaged.spec.ts`. */
it('one configuration has the installers of all systems', () => {
  const { linux, mac, win } = parse(readFileSync(join(projectFolder, 'electron-builder.yml'), 'utf8')) as Record<
    'linux' | 'mac' | 'win',
    { readonly target: unknown }
  >
  expect([linux.target, mac.target, win.target]).toEqual([
    ['AppImage', 'deb', 'rpm'].map(target => ({ target, arch: ['x64', 'arm64'] })),
    ['dmg', 'zip'].map(target => ({ target, arch: ['arm64', 'x64'] })),
    [{ target: 'nsis', arch: ['x64', 'arm64'] }],
  ])
})

it('the Linux packages depend on what Chromium loads, which only desktops have anyway', () => {
  const { deb, rpm } = parse(readFileSync(join(projectFolder, 'electron-builder.yml'), 'utf8')) as Record<
    'deb' | 'rpm',
    { readonly depends: readonly string[] }
  >
  for (const library of ['libasound2', 'libgbm1', 'libdrm2'])
    for (const { depends } of [deb, rpm]) expect(depends.join(' ')).toContain(library)
})

it('a release knows where its updates are, except on macOS without a certificate', () => {
  const runner = { GITHUB_SERVER_URL: 'https://example.com', GITHUB_REPOSITORY: 'o/r', CSC_LINK: '' }
  const feed = '-c.publish.url=https://example.com/o/r/releases/latest/download'
  expect(projectArguments(runner, 'win32')).toContain(feed)
  expect(projectArguments(runner, 'darwin')).not.toContain(feed)
  expect(projectArguments({ ...runner, CSC_LINK: 'certificate' }, 'darwin')).toContain(feed)
})

it.skipIf(process.platform === 'win32')(
  'the command of the Linux packages leaves out the sandbox only where there is no window',
  () => {
    const folder = mkdtempSync(join(tmpdir(), 'brokerbench-unit-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    mkdirSync(join(folder, 'resources'))
    const command = join(folder, 'resources', 'linux-command.sh')
    writeFileSync(command, readFileSync(join(projectFolder, 'packaging', 'linux-command.sh')))
    writeFileSync(join(folder, 'brokerbench'), '#!/bin/sh\necho "$@"', { mode: 0o755 })
    const passed = (word: string) => spawnSync('sh', [command, word], { cwd: folder }).stdout.toString().trim()
    for (const word of ['--version', 'serve']) expect(passed(word)).toMatch(new RegExp(`^--no-sandbox .* -- ${word}$`))
    for (const word of ['open', 'kafka://h', 'resources', '~', '--brokers=1']) expect(passed(word)).toBe(word)
  },
)

it.each([
  ['https://me:secret@example.com/o/r.git\n', 'https://example.com/o/r'],
  ['git@example.com:o/r.git', 'https://example.com/o/r'],
  ['ssh://git@example.com:2222/o/r', 'https://example.com/o/r'],
  ['../brokerbench', 'https://brokerbench.invalid'],
  ['C:\\clones\\brokerbench', 'https://brokerbench.invalid'],
  ['', 'https://brokerbench.invalid'],
])('the packages of a clone of %j have a homepage', (origin, homepage) => {
  expect(homepageOf(origin)).toBe(homepage)
})

it('a release stops when tag and version differ', () => {
  const tagged = { GITHUB_REF_TYPE: 'tag', GITHUB_REF_NAME: 'v0.2.0' }
  expect(() => checkTag(tagged, '0.1.0')).toThrow('the tag is v0.2.0, but package.json has version 0.1.0')
  checkTag(tagged, '0.2.0')
  checkTag({ GITHUB_REF_TYPE: 'branch', GITHUB_REF_NAME: 'main' }, '0.1.0')
})

it('a certificate that the project does not have is no path for electron-builder', () => {
  expect(withoutEmpty({ CSC_LINK: '', APPLE_ID: '', PATH: '/bin' })).toEqual({ PATH: '/bin' })
})

it('tar gets no drive letter, which it would take for a host, and no backslash', () => {
  const args = unpackArguments('D:\\p\\node_modules\\.codec-x\\a.tgz', 'D:\\p\\node_modules\\@a\\b', win32)
  expect(args).toEqual(['-xzf', 'a.tgz', '--strip-components=1', '-C', '../@a/b'])
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-unit-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const name of ['from', 'package', 'to']) mkdirSync(join(folder, name))
  writeFileSync(join(folder, 'package', 'codec.node'), 'x')
  spawnSync('tar', ['-czf', 'from/a.tgz', 'package'], { cwd: folder })
  spawnSync('tar', unpackArguments(join(folder, 'from', 'a.tgz'), join(folder, 'to')), { cwd: join(folder, 'from') })
  expect(readdirSync(join(folder, 'to'))).toEqual(['codec.node'])
})

it('every installer is tried on the machine that it is made for', () => {
  const names = ['deb', 'rpm', 'AppImage', 'dmg', 'exe'].flatMap(kind =>
    ['x64', 'arm64'].map(arch => `brokerbench-0.1.0-${kind}-${fileArch(kind, arch)}.${kind}`),
  )
  const triedOn = (platform: string, arch: string, manager?: string) =>
    names.filter(name =>
      installation(name, { platform, arch, temporary: '/t', localAppData: '/l', has: command => command === manager }),
    )
  expect(triedOn('linux', 'x64', 'apt-get')).toEqual([names[0], names[4]])
  expect(triedOn('linux', 'arm64', 'dnf')).toEqual([names[3], names[5]])
  expect([triedOn('darwin', 'x64'), triedOn('darwin', 'arm64')]).toEqual([[names[6]], [names[7]]])
  expect([triedOn('win32', 'x64'), triedOn('win32', 'arm64')]).toEqual([[names[8]], [names[9]]])
})

it.each(['dmg', 'zip'])('the trial of a %s verifies a quarantined copy, with Gatekeeper only if it is notarized', kind => {
  const listChecks = (isNotarized: boolean) => {
    const mac = { platform: 'darwin', arch: 'arm64', temporary: '/t', localAppData: '', has: () => false, isNotarized }
    const { install } = installation(`brokerbench-0.1.0-mac-arm64.${kind}`, mac)!
    return install.filter(line => line.at(-1) === join('/t', 'Brokerbench.app')).map(([command]) => command)
  }
  expect(listChecks(false)).toEqual(['ditto', 'xattr', 'codesign', 'rm'])
  expect(listChecks(true)).toEqual(['ditto', 'xattr', 'codesign', 'spctl', 'rm'])
})

it("the release check can read the manual's examples, and runs them with localhost", () => {
  const examples = readExamples(19092)
  for (const { args } of examples) expect(args.join(' ')).toContain('--bootstrap-server localhost:19092 --')
  expect(examples.find(({ args }) => args[0] === 'console-producer')?.input).toMatch(/^[\w-]+:/)
  expect(examples.find(({ args }) => args[0] === 'console-consumer')?.args).toContain('--max-messages')
})

/** As electron-builder names them. */
const fileArch = (kind: string, arch: string): string => getArtifactArchName(archFromString(arch), kind)

it.skipIf(process.platform === 'win32')('an update of the Linux packages keeps the command, and a removal removes it', () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-unit-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [link, script] = [join(folder, 'brokerbench'), join(folder, 'after-remove.sh')]
  const text = readFileSync(join(projectFolder, 'packaging', 'linux-after-remove.sh'), 'utf8')
  writeFileSync(script, text.replaceAll("'/usr/bin/${executable}'", `'${link}'`).replaceAll(/\/(opt|etc)\//g, `${folder}/$1/`))
  const isThereAfter = (...args: string[]) => {
    writeFileSync(link, '')
    expect(spawnSync('bash', [script, ...args], { env: { PATH: '/nowhere:/bin:/usr/bin' } }).status).toBe(0)
    return existsSync(link)
  }
  // rpm passes how many versions are left, dpkg what it does.
  for (const args of [['1'], ['upgrade', '0.2.0'], ['failed-upgrade', '0.1.0']]) expect(isThereAfter(...args), args[0]).toBe(true)
  for (const args of [['0'], ['remove'], ['purge']]) expect(isThereAfter(...args), args[0]).toBe(false)
})

it('the icons have the size in their names', () => {
  const folder = join(projectFolder, 'assets', 'icons')
  const sizes = readdirSync(folder).map(name => {
    const image = readFileSync(join(folder, name))
    return [name, `${image.readUInt32BE(16)}x${image.readUInt32BE(20)}.png`]
  })
  expect(sizes.length).toBeGreaterThan(5)
  for (const [name, size] of sizes) expect(name).toBe(size)
})

it('each program gets the native modules of its system and processor', () => {
  const { packages } = JSON.parse(readFileSync(join(projectFolder, 'package-lock.json'), 'utf8')) as { packages: object }
  for (const [platform, processor, suffix] of [
    ['linux', 'x64', 'linux-x64-gnu'],
    ['darwin', 'arm64', 'darwin-arm64'],
    ['win32', 'arm64', 'win32-arm64-msvc'],
  ] as const)
    expect(codecsFor(packages, platform, processor).map(({ path }) => path.replace('node_modules/', ''))).toEqual([
      `@antoniomuso/lz4-napi-${suffix}`,
      `@koromix/koffi-${platform}-${processor}`,
      `@napi-rs/snappy-${suffix}`,
      `@node-rs/crc32-${suffix}`,
    ])
})

it('the packages contain what the program imports, with its dependencies, and no tools', () => {
  const names = ['react', 'scheduler', 'vitest', 'electron', 'extract-zip']
  const list = {
    components: names.map(name => ({ name, 'bom-ref': `${name}@1` })),
    dependencies: [
      { ref: 'react@1', dependsOn: ['scheduler@1'] },
      { ref: 'electron@1', dependsOn: ['extract-zip@1'] },
      { ref: 'vitest@1', dependsOn: [] },
    ],
  }
  const { components } = onlyShipped(list, new Set(['react', 'electron', 'node:fs']))
  expect(components.map(({ name }) => name)).toEqual(['react', 'scheduler', 'electron'])
})

it('counts the libraries of the manual’s search as shipped', () => {
  expect([...listImportedPackages()]).toEqual(expect.arrayContaining(['react', 'minisearch', 'stemmer']))
})
