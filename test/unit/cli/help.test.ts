import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { parseLaunchRequest } from '../../../src-main/desktop/launch-request.ts'
import { ownCommands, startCommand, windowCommand, type Flags } from '../../../src-main/setup/flags.mjs'
import { projectFolder } from '../../helpers/app/serve-process.ts'
import {
  parseBrokerOptions,
  parseExportOptions,
  parseFormatOptions,
  parseProxyOptions,
  parseServeOptions,
  parseScenarioOptions,
  parseUpOptions,
} from '../../../src-main/cli/own/program-options.ts'

const request = (args: readonly string[]) =>
  parseLaunchRequest(args, { hasAppPath: false, isFolder: () => false, isBundle: () => false })

const examples: Readonly<Record<string, string>> = {
  N: '2',
  P: '1234',
  IP: '10.88.0.1',
  'name=value': 'a=b',
  TIME: '5s',
  FIELD: 'value.id',
  GUARANTEE: 'exactly-once',
  PROTOCOL: 'SASL_PLAINTEXT',
  MECHANISM: 'PLAIN',
  'NAME:key=value': 'orders:a=b',
  'A=B': 'a=b',
  'name=level': 'group.version=1',
}
const written = (flags: Flags): string[][] =>
  Object.entries(flags).map(([name, { value }]) => [`--${name}`, ...(value === undefined ? [] : [examples[value] ?? 'other'])])

/** `--for` has only one value. */
const { for: _, ...flagsOfExport } = ownCommands.export.flags

const { open, ...flagsOfServe } = ownCommands.serve.flags

const parsers: readonly [string, Flags, (args: readonly string[]) => unknown][] = [
  ['serve', flagsOfServe, args => parseServeOptions(['--topic', 'orders', ...args])],
  ['serve --open', { open }, parseServeOptions],
  ['up', ownCommands.up.flags, parseUpOptions],
  ['open', ownCommands.open.flags, args => parseServeOptions(args, ownCommands.open)],
  ['proxy', ownCommands.proxy.flags, args => parseProxyOptions(['--command-config', 'file', ...args])],
  ['scenario', ownCommands.scenario.flags, args => parseScenarioOptions(['file', '--schema', 'subject', ...args, '--', 'app'])],
  ['export', flagsOfExport, args => parseExportOptions(['--for', 'kafka', 'folder', ...args])],
  ['broker', ownCommands.broker.flags, args => parseBrokerOptions(['--config', 'file', ...args])],
  ['format', ownCommands.format.flags, args => parseFormatOptions(['--config', 'file', ...args])],
  ['the window', windowCommand.flags, request],
]

it.each(parsers)('every flag in the help of %s has an effect', (_name, flags, parse) => {
  for (const args of written(flags)) expect(parse(args), args.join(' ')).not.toEqual(parse([]))
})

it('the desktop app either applies or rejects every flag of serve', () => {
  for (const args of written(ownCommands.serve.flags).filter(([flag]) => flag !== '--open')) {
    if (Object.hasOwn(windowCommand.flags, args[0]?.slice(2) ?? '')) expect(request(args)).toMatchObject({ kind: 'window', args })
    else expect(() => request(args)).toThrow(`write brokerbench serve ${args[0]}`)
  }
  expect(request(['--secure', 'kafka:9092'])).toMatchObject({ args: ['--secure'], open: 'kafka:9092' })
})

it('a mistyped flag gets a hint, also when a value follows it', () => {
  expect(() => request(['--broker', '1'])).toThrow('did you mean --brokers?')
  expect(() => parseServeOptions(['--broker', '1'])).toThrow('did you mean --brokers?')
})

it('the desktop app shows the help of any command', () => {
  expect(request(['help', 'browse'])).toEqual({ kind: 'help', of: 'browse' })
  expect(() => request(['help', 'brwose'])).toThrow('no such command')
  expect(request(['open', '--help'])).toEqual({ kind: 'help', of: 'open' })
})

it('npm start explains its flags without installing or building', () => {
  const { stdout, stderr } = spawnSync(process.execPath, [join(projectFolder, 'src-main/setup/start.mjs'), '--help'])
  expect(String(stderr)).toBe('')
  for (const [flag] of written(startCommand.flags)) expect(String(stdout)).toContain(`  ${flag} `)
})
