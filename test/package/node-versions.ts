import { copyFileSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import type { Admin, Producer } from '../../broker-core/client/node/index.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { findNode } from '../setup/requirements.mjs'
import { loadClient, run, serve, start, type Served } from '../helpers/releases/programs.ts'
import type { UserProject } from './user-project.ts'
import type { Script } from './compile.ts'
import { createExampleError } from '../helpers/releases/breaks.ts'

/** Adds advice to the failure of a run that includes examples of the latest release. */
export const explainFailure =
  (examples: readonly Script[]) =>
  (error: unknown): never => {
    const released = examples.filter(({ path }) => path.includes('released')).map(({ name }) => name)
    throw released.length === 0 ? error : createExampleError(released, error)
  }

/** Declares the tests of `declare` for one major version of Node. They are skipped, with the reason, if it cannot be had. */
export function describeOnNode(major: number, title: string, declare: (node: () => string) => void): void {
  const { path = '', reason } = findNode(major, text => process.stderr.write(`${text}\n`))
  describe(`${title} on Node ${major}`, () => {
    if (reason === undefined) declare(() => path)
    else it('run', context => context.skip(reason))
  })
}

/** Declares a test for each of these compiled examples that is a whole program. */
export function programsRun(project: UserProject, scripts: readonly Script[], node: () => string): void {
  let served: Served
  beforeAll(async () => {
    // An example opens it.
    copyFileSync(join(projectFolder, 'test', 'fixtures', 'bundles', 'format-1.bundle'), join(project.folder, 'bug.bundle'))
    served = await serve({ ...project.brokerbench, node: node() }, ['--ephemeral', '--no-ui'])
    return served.stop
  })

  // The others are fragments, or need Vitest.
  const whole = scripts.filter(({ code }) => code.startsWith('import') && !code.includes("'vitest'"))
  it.for(whole.map((script, index) => [script.path, script, index] as const))('%s', ([, script, index]) =>
    runExample(project, node(), script, { bootstrap: served.ready.bootstrap, suffix: `-${index}` }).catch(
      explainFailure([script]),
    ),
  )
}

/** Each example gets topics and groups of its own in the shared cluster. */
async function runExample(project: UserProject, node: string, { path }: Script, cluster: { bootstrap: string; suffix: string }) {
  const { bootstrap, suffix } = cluster
  const compiled = readFileSync(join(project.folder, `${path}.mjs`), 'utf8')
  const code = compiled
    .replaceAll('localhost:9092', bootstrap)
    .replaceAll(/'(orders|bills|billing|billing-1|packers)'/g, `'$1${suffix}'`)
  // A client that an example leaves open would keep it running.
  const end = code.includes('.flush()') ? 'process.exit()' : ''
  const file = project.write(`${path}.run.mjs`, `globalThis.orders = [{ id: 'A-1' }]\n${code}\n${end}`)
  const client = loadClient(project.brokerbench)
  const admin = new client.Admin({ 'bootstrap.servers': bootstrap })
  onTestFinished(() => admin.close())
  const [orders, bills] = [`orders${suffix}`, `bills${suffix}`]
  if (compiled.includes('localhost:9092') && !code.includes('createTopics'))
    await admin.createTopics([{ name: orders }, { name: bills }])
  // An example with waits ends by itself, and fails if one of them times out.
  if (!code.includes('.subscribe(') || code.includes('.waitForConsumed(')) {
    await run(node, [file], project.place)
    if (compiled.includes('localhost:9092') && code.includes('.send('))
      expect(await admin.listOffsets([{ topic: orders, partition: 0 }], 'latest')).toMatchObject([{ offset: 1 }])
    return
  }
  const { firstLine, stop } = start(node, [file], project.place)
  onTestFinished(stop)
  if (!code.includes(bills)) return expect(await firstLine).toBe('0 two apples')
  const producer = new client.Producer({ 'bootstrap.servers': bootstrap })
  onTestFinished(() => producer.close())
  await Promise.race([firstLine.then(line => expect.fail(line)), feedUntilCopied(admin, producer, { orders, bills })])
}

/** These examples copy orders to bills. They begin at the end of the topic, at a moment that cannot be seen from outside. */
async function feedUntilCopied(
  admin: Admin,
  producer: Producer,
  { orders, bills }: { orders: string; bills: string },
): Promise<void> {
  const copied = async () => {
    await producer.send({ topic: orders, value: 'two apples' })
    const [end] = await admin.listOffsets([{ topic: bills, partition: 0 }], 'latest')
    return end?.offset
  }
  await expect.poll(copied, { interval: 100 }).toBeGreaterThan(0)
}
