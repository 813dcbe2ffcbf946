import { execFile, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePortRun } from '../system/free-ports.ts'
import { projectFolder } from '../app/serve-process.ts'

const peers = join(projectFolder, 'test', 'peers', 'kafka')
const startTimeoutMs = 90_000

export interface ApacheKafka {
  /** `host:port`, comma separated. */
  readonly bootstrap: string
  /** Ends one node, by default with SIGKILL. */
  kill(nodeId: number, signal?: NodeJS.Signals): void
  /** Starts the nodes that were killed. */
  restart(): Promise<unknown>
  close(): void
}

/** Kafka's own tool reads an id that begins with a dash as an option, so one start in 64 would fail. */
function newClusterId(): string {
  const bytes = randomBytes(16)
  bytes[0] = (bytes[0] as number) & 0x7f
  return bytes.toString('base64url')
}

export { kafkaToolsMissing as apacheKafkaMissing } from '../clients/kafka-jars.mjs'

/**
 * A real Apache Kafka with `brokers` combined nodes on free ports; `close` removes it. With a `folder` it starts on existing
 * data in `<folder>/node-<id>/data`, and the folder is kept.
 */
export async function startApacheKafka(
  brokers: number,
  at?: {
    readonly folder?: string
    readonly port?: number
    readonly overrides?: readonly string[]
    readonly release?: string
    /** By default, every node is a controller. */
    readonly controllers?: number
    /** The first of the brokers' consecutive SASL_PLAINTEXT ports. */
    readonly saslPort?: number
  },
): Promise<ApacheKafka> {
  const folder = at?.folder ?? mkdtempSync(join(tmpdir(), 'brokerbench-kafka-'))
  const port = at?.port ?? (await freePortRun(brokers))
  if (at?.folder === undefined) writeFileSync(join(folder, 'cluster-id'), newClusterId())
  const args = ['--brokers', String(brokers), '--port', String(port), '--dir', folder, '--heap', '256m']
  if (at?.controllers !== undefined) args.push('--controllers', String(at.controllers))
  if (at?.saslPort !== undefined) args.push('--sasl-port', String(at.saslPort))
  for (const override of at?.overrides ?? []) args.push('--override', override)
  const env = at?.release === undefined ? process.env : { ...process.env, KAFKA_VERSION: at.release }
  const start = () =>
    new Promise<string>((resolve, reject) => {
      execFile(join(peers, 'start'), args, { timeout: startTimeoutMs, env }, (error, stdout, stderr) => {
        if (error === null) resolve(stdout)
        else reject(new Error(`Apache Kafka did not start: ${stderr || error.message}`))
      })
    })
  const close = () => {
    spawnSync(join(peers, 'stop'), [folder])
    if (at?.folder === undefined) rmSync(folder, { recursive: true, force: true })
  }
  // After a timeout the brokers are still running, and would slow down all later tests.
  const output = await start().catch((error: unknown) => {
    close()
    throw error
  })
  const bootstrap = /bootstrap=(\S+)/.exec(output)?.[1]
  if (bootstrap === undefined) throw new Error(`Apache Kafka printed no address: ${output}`)
  return {
    bootstrap,
    kill: (nodeId, signal = 'SIGKILL') =>
      void process.kill(Number(readFileSync(join(folder, `node-${nodeId}`, 'pid'), 'utf8')), signal),
    restart: start,
    close,
  }
}
