import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { javaDouble } from '../../../src-main/cli/shell/java-compat.ts'
import { inputLines, textOfLine } from '../../../src-main/cli/shell/input-lines.ts'
import { absentShimsOf, formatPathCommand, shimsOf } from '../../../src-main/cli/own/install-shims.ts'
import { latencies } from '../../../src-main/cli/kafka/load/producer-perf-test.ts'
import { lineRecords } from '../../../src-main/cli/kafka/records/console-producer.ts'
import { readJsonObject } from '../../../src-main/cli/shell/read-json.ts'
import type { CommandIo } from '../../../src-main/cli/shell/io.ts'
import { programOf } from '../../../src-main/cli/shell/node-io.ts'

async function* pieces(...texts: readonly string[]) {
  for (const text of texts) yield Buffer.from(text)
}

const linesOf = async (...texts: readonly string[]) => {
  const lines: string[] = []
  for await (const line of inputLines(pieces(...texts), new AbortController().signal)) lines.push(textOfLine(line))
  return lines
}

describe('lines of standard input', () => {
  it.each([
    [['a\nb\n'], ['a', 'b']],
    [
      ['a\r', '\nb'],
      ['a', 'b'],
    ],
    [['a\rb'], ['a', 'b']],
    [['a\r'], ['a']],
    [['a\n\nb'], ['a', '', 'b']],
    [
      ['zw', 'ölf\n☕'],
      ['zwölf', '☕'],
    ],
    [[], []],
  ])('%j', async (input, expected) => expect(await linesOf(...input)).toEqual(expected))

  it('ends with the signal while it waits for input', async () => {
    const ending = new AbortController()
    const never: AsyncIterable<Uint8Array> = { [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => {}) }) }
    const next = inputLines(never, ending.signal).next()
    ending.abort()
    expect(await next).toEqual({ done: true, value: undefined })
  })

  it('keeps bytes that are not UTF-8', () => {
    const record = lineRecords(new Map())(Buffer.from([0xff, 0x41]).toString('latin1'), 1)
    expect([...(record.value ?? [])]).toEqual([0xff, 0x41])
  })
})

describe('JSON files', () => {
  const io = (text: string) => ({ readFile: () => Buffer.from(text) }) as unknown as CommandIo
  it('reports the position of a syntax error', () => {
    expect(() => readJsonObject(io('{"a":1,\n"b":2 "c":3}'), 'f.json')).toThrow(/^f\.json:2:7: not valid JSON: \S/)
    expect(() => readJsonObject(io('{"a":1'), 'f.json')).toThrow(/^f\.json:1:7: not valid JSON/)
    expect(() => readJsonObject(io('{"a":1,\n"b": orders,\n"c":"and a longer text"\n}'), 'f.json')).toThrow(
      /^f\.json:2:6: not valid JSON: Unexpected token 'o'$/,
    )
    expect(() => readJsonObject(io('[]'), 'f.json')).toThrow('must contain a JSON object')
  })
})

describe('what is printed', () => {
  it.each([
    [1024, '1024.0'],
    [0.5, '0.5'],
    [10_485_760, '1.048576E7'],
    [1e7, '1.0E7'],
    [0.0001, '1.0E-4'],
    [0, '0.0'],
  ])('the number %d as Java does', (value, expected) => expect(javaDouble(value)).toBe(expected))

  it('latencies as percentiles', () => {
    const all = latencies(0)
    for (let ms = 1; ms <= 100; ms++) all.add(ms, 10)
    expect([all.quantileMs(0.5), all.quantileMs(0.99), all.maxMs, all.averageMs(), all.bytes]).toEqual([50, 99, 100, 50.5, 1_000])
  })

  it('shims that call the CLI, with spaces and quotes in its path', () => {
    const [shim] = shimsOf('topics', ['/a b/node', "/it's/brokerbench.mjs"])
    expect(shim?.content).toBe(
      `#!/bin/sh\n# a command of Brokerbench\nexec '/a b/node' '/it'\\''s/brokerbench.mjs' topics "$@"\n`,
    )
  })

  it.each([
    ['C:\\Program Files\\node.exe', 'D:\\bin', 'C:\\Program Files\\node.exe'],
    ['C:\\Users\\田中\\AppData\\100%\\b.exe', 'D:\\bin', '%USERPROFILE%\\AppData\\100%%\\b.exe'],
    ['D:\\Übung\\app\\b.exe', 'D:\\Übung\\bin', '%~dp0..\\app\\b.exe'],
  ])('batch files that reach %s from %s under every code page', (program, folder, spelling) => {
    const [shim] = shimsOf('topics', [program, '--'], { folder, profile: 'C:\\Users\\田中' })
    expect(shim?.file).toBe('kafka-topics.bat')
    // Every release recognizes its shims by the first line.
    expect(shim?.content).toBe(
      `@rem a command of Brokerbench\r\n@setlocal DisableDelayedExpansion\r\n@"${spelling}" "--" topics %*\r\n`,
    )
  })

  it('the commands that put the shims on the path of cmd and PowerShell', () => {
    expect(formatPathCommand("C:\\O'Neil", true).split('\n')).toEqual([
      `set "PATH=C:\\O'Neil;%PATH%"`,
      `Or in PowerShell: $env:PATH = 'C:\\O''Neil;' + $env:PATH`,
    ])
  })

  it('the executable that shims call: Node with the CLI, or the installed app', () => {
    const running = {
      execPath: '/mounted/brokerbench',
      argv: ['', '/app/kafka-commands.js'],
      env: {},
      platform: 'linux' as const,
      versions: { electron: '45' },
    }
    expect(programOf({ ...running, versions: {} })).toEqual(['/mounted/brokerbench', '/app/kafka-commands.js'])
    expect(programOf({ ...running, defaultApp: true })).toEqual(['/mounted/brokerbench', '/app/kafka-commands.js'])
    expect(programOf({ ...running, platform: 'darwin' })).toEqual(['/mounted/brokerbench', '--'])
    const script = readFileSync(new URL('../../../packaging/linux-command.sh', import.meta.url), 'utf8')
    const switches = /exec "\$program" (--.*) "\$@"/.exec(script)?.[1]?.split(' ') ?? []
    expect(programOf(running)).toEqual(['/mounted/brokerbench', ...switches])
    const image = { APPIMAGE: '/apps/brokerbench.AppImage', APPDIR: '/mounted' }
    expect(programOf({ ...running, env: image })).toEqual([image.APPIMAGE, ...switches])
  })

  it("the shim of an unsupported command runs Kafka's own script, if there is one", context => {
    if (process.platform === 'win32') context.skip('Windows has no such shims')
    const root = mkdtempSync(join(tmpdir(), 'brokerbench shims-'))
    context.onTestFinished(() => rmSync(root, { recursive: true }))
    const [{ file, content: shim = '' } = expect.fail('there is no shim')] = absentShimsOf('connect-distributed', [
      '/bin/echo',
      'ours',
    ])
    for (const [folder, content] of Object.entries({ first: shim, second: shim, kafka: '#!/bin/sh\necho Kafka "$@"\n' })) {
      mkdirSync(join(root, folder))
      writeFileSync(join(root, folder, file), content, { mode: 0o755 })
    }
    const outputWith = (...folders: string[]) =>
      String(execFileSync(file, ['a b'], { env: { PATH: folders.map(folder => join(root, folder)).join(':') } }))
    expect(outputWith('first', 'second', 'kafka')).toBe('Kafka a b\n')
    expect(outputWith('first', 'second')).toBe('ours connect-distributed a b\n')
  })
})
