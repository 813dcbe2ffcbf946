import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { commandNames } from '../../../src-main/cli/commands.ts'
import { serverStop } from '../../../src-main/cli/kafka/server/running-servers.ts'
import { serverConfig } from '../../../src-main/cli/kafka/server/server-properties.ts'
import { parseServeOptions } from '../../../src-main/cli/own/program-options.ts'
import { runCli } from '../../helpers/app/run-cli.ts'
import { projectFolder } from '../../helpers/project/source-files.ts'

const topic = 'older-tutorials'
const oneLineWithHint = new RegExp(`^.*brokerbench help manual ${topic}\n?$`)

describe('ZooKeeper settings', () => {
  const page = readFileSync(join(projectFolder, 'docs', 'getting-started', `${topic}.md`), 'utf8')
  const kraft = /```properties\n([^`]+)/.exec(page)?.[1] ?? ''
  const zooKeeper = 'zookeeper.connect=localhost:2181\nzookeeper.connection.timeout.ms=6000\n'

  function listWarnings(text: string, overrides = {}): string[] {
    const warnings: string[] = []
    const io = { environment: () => undefined, readFile: () => Buffer.alloc(0) }
    serverConfig({ file: 'file', content: Buffer.from(`broker.id=0\n${text}`), overrides, io }, line => warnings.push(line))
    return warnings
  }

  it('are one error without KRaft settings', () => {
    expect(() => listWarnings(zooKeeper)).toThrow(oneLineWithHint)
    expect(() => listWarnings(zooKeeper)).toThrow('file:2: ')
    expect(() => listWarnings('', { 'zookeeper.connect': 'a' })).toThrow('--override zookeeper.connect: ')
  })

  it('are one warning beside KRaft settings', () => {
    expect(listWarnings(zooKeeper + kraft)).toEqual([expect.stringMatching(oneLineWithHint)])
  })

  it('do not hide the errors of a KRaft file', () => {
    expect(() => listWarnings('')).toThrow('"process.roles"')
    expect(() => listWarnings(`${zooKeeper}process.roles=broker`)).toThrow('"controller.listener.names"')
  })

  it('are reported before a daemon starts', async () => {
    const logs = mkdtempSync(join(tmpdir(), 'brokerbench-daemon-'))
    onTestFinished(() => rmSync(logs, { recursive: true, maxRetries: 10 }))
    const start = (...words: string[]) =>
      runCli(['server-start', '-daemon', 'file', ...words], '', {
        program: [process.execPath, '--version'],
        environment: name => (name === 'LOG_DIR' ? logs : undefined),
        readFile: () => Buffer.from(zooKeeper),
      })
    expect(await start()).toMatchObject({ status: 0, stderr: expect.stringMatching(oneLineWithHint) })
    expect(await start('--override', 'process.roles=broker')).toMatchObject({ status: 0, stderr: '' })
  })

  it("can be replaced by the manual's lines", () => {
    expect(listWarnings(kraft)).toEqual([])
  })
})

it.each([
  'topics --list --zookeeper localhost:2181',
  'configs --zookeeper=localhost:2181',
  'acls --authorizer-properties zookeeper.connect=localhost:2181',
  'zookeeper-server-start zookeeper.properties',
  'zkCli.sh',
])('%s points to the manual', async line => {
  expect(await runCli(line.split(' '))).toEqual({ status: 1, stdout: '', stderr: expect.stringMatching(oneLineWithHint) })
})

it.skipIf(process.platform === 'win32')("install-shims writes ZooKeeper's scripts", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-shims-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  await runCli(['install-shims', folder], '', { program: ['/bin/echo'] })
  for (const name of ['zookeeper-server-start', 'zookeeper-server-stop', 'zookeeper-shell'])
    expect(execFileSync(join(folder, `${name}.sh`), ['file'], { env: { PATH: folder }, encoding: 'utf8' })).toBe(`${name} file\n`)
})

it('serve --zookeeper points to the manual', () => {
  expect(() => parseServeOptions(['--zookeeper', 'a'])).toThrow(oneLineWithHint)
})

describe('without arguments', () => {
  it.each(commandNames.kafka.filter(name => name !== 'server-stop'))('%s fails and prints its options', async name => {
    const { stdout: help } = await runCli([name, '--help'])
    expect(await runCli([name])).toEqual({ status: 1, stdout: '', stderr: expect.stringContaining(help) })
  })

  it('server-stop still runs', async () => {
    vi.spyOn(serverStop, 'run').mockResolvedValueOnce(0)
    expect(await runCli(['server-stop'])).toEqual({ status: 0, stdout: '', stderr: '' })
  })
})

it.each(['topics --lsit', 'install-shims'])('%s prints only its error', async line => {
  expect((await runCli(line.split(' '))).stderr).toMatch(/^.* --help\)\n$/)
})
