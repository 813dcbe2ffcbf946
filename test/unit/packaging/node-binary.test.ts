import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished } from 'vitest'
import { ZipFile } from 'yazl'
import { downloadNode, findExtraLibraries } from '../../../packaging/runtime/node-binary.mjs'

const tarName = 'node-v1.2.3-linux-arm64.tar.gz'
const zipName = 'node-v1.2.3-win-x64.zip'
const checksumLine = (name: string, bytes: Buffer) => `${createHash('sha256').update(bytes).digest('hex')}  ${name}\n`

function createTar(): Buffer {
  const cwd = mkdtempSync(join(tmpdir(), 'brokerbench-node-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const root = 'node-v1.2.3-linux-arm64'
  mkdirSync(join(cwd, root, 'bin'), { recursive: true })
  writeFileSync(join(cwd, root, 'bin', 'node'), 'the binary')
  writeFileSync(join(cwd, root, 'LICENSE'), 'the licence')
  return execFileSync('tar', ['-czf', '-', root], { cwd })
}

function createZip(): Promise<Buffer> {
  const zip = new ZipFile()
  zip.addBuffer(Buffer.from("npm's licence"), 'node-v1.2.3-win-x64/node_modules/npm/LICENSE')
  zip.addBuffer(Buffer.from('the licence'), 'node-v1.2.3-win-x64/LICENSE')
  zip.addBuffer(Buffer.from('the binary'), 'node-v1.2.3-win-x64/node.exe')
  zip.end()
  return buffer(zip.outputStream)
}

async function serveRelease(files: Record<string, string | Buffer>): Promise<string> {
  const server = createServer((request, response) => {
    const file = files[request.url!.replace('/v1.2.3/', '')]
    response.writeHead(file === undefined ? 404 : 200, { connection: 'close' }).end(file)
  })
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

describe('an official Node build', () => {
  it.each([
    ['linux-arm64', tarName, createTar],
    ['win32-x64', zipName, createZip],
  ])('for %s is unpacked if its checksum is right', async (platform, name, createArchive) => {
    const archive = await createArchive()
    const checksums = checksumLine(`other-${name}`, Buffer.from('other')) + checksumLine(name, archive)
    const node = await downloadNode('1.2.3', platform, await serveRelease({ 'SHASUMS256.txt': checksums, [name]: archive }))
    expect([String(node.binary), String(node.license)]).toEqual(['the binary', 'the licence'])
  })

  it.each([
    ['another checksum', { 'SHASUMS256.txt': checksumLine(tarName, Buffer.from('other')) }, /has the checksum \w+, but/],
    ['no checksum', { 'SHASUMS256.txt': checksumLine(zipName, Buffer.from('other')) }, /does not list/],
    ['no list of checksums', {}, /SHASUMS256.txt: HTTP status 404/],
  ])('is rejected if it has %s', async (_, files, message) => {
    const url = await serveRelease({ ...files, [tarName]: createTar() })
    await expect(downloadNode('1.2.3', 'linux-arm64', url)).rejects.toThrow(message)
  })
})

it.each([
  [
    'linux',
    ['/lib/libc.so.6', '/lib/libstdc++.so.6', '/lib64/ld-linux-x86-64.so.2'],
    ['/lib/libnode.so.108', '/lib/libcrypto.so.3'],
  ],
  ['darwin', ['/usr/lib/libSystem.B.dylib', '/System/Library/Frameworks/Security'], ['/opt/homebrew/lib/libuv.1.dylib']],
  ['win32', ['C:\\WINDOWS\\SYSTEM32\\ntdll.dll'], ['C:\\conda\\zlib.dll']],
] as const)('names the libraries of a local Node that %s does not include', (system, base, extra) => {
  expect(findExtraLibraries([...base, ...extra], system)).toEqual(extra)
})
