// Crosses the commands with awkward topics, and takes one thing away at a time. A result equals the model's, or its status is not 0.
import { afterAll, beforeAll, describe, it } from 'vitest'
import {
  type AwkwardCommandName,
  checkAwkwardCell,
  comparingCommands,
  groupCommands,
  type RangeName,
  rangeCommands,
  ranges,
  wholeCommands,
} from './awkward-commands.ts'
import type { Topic } from './awkward-topics.ts'
import { runsAllCases } from '../../helpers/project/bulk.ts'
import { type Permission, type RegistryName, startWarehouse, type Warehouse } from './warehouse.ts'

const cleanUps: (() => unknown)[] = []
let warehouse: Warehouse

beforeAll(async () => {
  warehouse = await startWarehouse(close => cleanUps.unshift(close))
})

afterAll(async () => {
  for (const cleanUp of cleanUps) await cleanUp()
})

const ways = {
  'in its own process'(registry: RegistryName) {
    const url = warehouse.registries[registry]
    return [
      '-b',
      warehouse.bootstrap,
      '--command-config',
      'login.properties',
      ...(url === undefined ? [] : [`--registry=${url}`]),
    ]
  },
  'through the app': (registry: RegistryName) => ['-c', registry],
  'with a client’s file': () => ['-b', warehouse.bootstrap, '--command-config', 'client.properties'],
}

interface Column {
  readonly commands: object
  readonly topic?: Topic
  readonly rangeNames?: readonly RangeName[]
  readonly wayNames?: readonly (keyof typeof ways)[]
  readonly registry?: RegistryName
  readonly mayFail?: boolean
}

/** A prime, so that the sample varies the command, the range and the way. */
const sampleStep = 17
let cellCount = 0

function testColumn(column: Column): void {
  const { topic = 'orders', rangeNames = ['everything'], registry = 'healthy', mayFail = false } = column
  const { wayNames = ['in its own process', 'through the app'] } = column
  // A short column still gets a cell in the sample, because an empty suite fails.
  const step = Math.min(sampleStep, Object.keys(column.commands).length * rangeNames.length * wayNames.length)
  for (const command of Object.keys(column.commands) as AwkwardCommandName[])
    for (const rangeName of rangeNames)
      for (const way of wayNames) {
        cellCount += 1
        if (!runsAllCases && cellCount % step !== 0) continue
        const id = `cell-${cellCount}`
        it.concurrent(`${command}, ${rangeName}, ${way}`, async () => {
          const cell = { workstation: warehouse, folder: warehouse.home, flags: ways[way](registry) }
          await checkAwkwardCell(command, { ...cell, id, topic, range: ranges[rangeName] }, mayFail)
        })
      }
}

const allRanges = Object.keys(ranges) as RangeName[]
const recordCommands = { ...rangeCommands, ...comparingCommands, ...wholeCommands }
const allCommands = { ...recordCommands, ...groupCommands }

describe('a healthy cluster', () => {
  testColumn({ commands: { ...rangeCommands, ...comparingCommands }, rangeNames: allRanges })
  testColumn({ commands: { ...wholeCommands, ...groupCommands } })
  testColumn({ commands: allCommands, wayNames: ['with a client’s file'] })
})

describe('while producers are writing', () => {
  beforeAll(() => warehouse.keepProducing())

  testColumn({ commands: rangeCommands, topic: 'busy', rangeNames: ['everything', 'from a time', 'until a date'] })
})

describe('an open transaction', () => {
  // In a long run, the transaction gets close to its timeout.
  describe('before selected records', () => testColumn({ commands: rangeCommands, topic: 'blocked', mayFail: true }))
  describe('before other records only', () =>
    testColumn({ commands: rangeCommands, topic: 'blocked', rangeNames: ['until a date'] }))
})

describe.for(['down', 'unauthorized', 'none'] as const)('the registry is %s', registry =>
  testColumn({ commands: recordCommands, registry, mayFail: true }),
)

// A topic keeps its Describe permission: without it, the brokers hide the groups' offsets in it, and no client can know of them.
describe.for([
  { operation: 'read', type: 'topic', name: 'orders', commands: recordCommands },
  { operation: 'read', type: 'topic', name: 'mirror', commands: { ...comparingCommands, ...groupCommands } },
  { operation: 'all', type: 'group', name: 'billing', commands: groupCommands },
] satisfies (Permission & Column)[])('$operation is denied on the $type $name', ({ commands, ...permission }) => {
  beforeAll(() => warehouse.deny(permission))

  testColumn({ commands, mayFail: true })
})

describe('a broker is down', () => {
  beforeAll(async () => void (await warehouse.stopSecondBroker()))

  testColumn({ commands: allCommands, mayFail: true })
  testColumn({ commands: rangeCommands, rangeNames: ['between two times'], mayFail: true })
})
