import { expect, it } from 'vitest'
import { choosePlatformTag, toPythonVersion } from '../../../packaging/python/wheel.mjs'

it.each([
  ['0.2.0', '0.2.0'],
  ['1.0.0-alpha.1', '1.0.0a1'],
  ['1.0.0-beta.12', '1.0.0b12'],
  ['1.0.0-rc.2', '1.0.0rc2'],
])('the wheel of version %s has version %s', (npmVersion, expected) => {
  expect(toPythonVersion(npmVersion)).toBe(expected)
})

it('rejects a version that Python cannot express', () => {
  expect(() => toPythonVersion('1.0.0-nightly')).toThrow('no equivalent')
})

it.each([
  ['linux-x64', true, ['\0GLIBC_2.2.5\0GLIBC_2.28\0GLIBCXX_3.4.30', '\0GLIBC_2.9'], 'manylinux_2_28_x86_64'],
  ['linux-arm64', true, ['\0GLIBC_2.28', '\0GLIBC_2.34'], 'manylinux_2_34_aarch64'],
  ['linux-x64', false, ['\0GLIBC_2.28'], 'linux_x86_64'],
  ['darwin-arm64', true, [], 'macosx_13_0_arm64'],
  ['win32-x64', true, [], 'win_amd64'],
])('tags the wheel for %s (portable: %s) by what its binaries need', (platform, isPortable, binaries, tag) => {
  const contents = binaries.map(text => Buffer.from(text))
  expect(choosePlatformTag({ platform, isPortable }, contents)).toBe(tag)
})
