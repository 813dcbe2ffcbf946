// Kafka's own Java programs: its command line tools, and programs of ours that are compiled against its jars.
import { execFile, spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { promisify } from 'node:util'
import { projectFolder } from '../../../src-main/setup/steps.mjs'

const peers = join(projectFolder, 'test', 'peers', 'kafka')
const tool = join(peers, 'tool')
const cache = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'brokerbench-peers')
const callTimeoutMs = 120_000

/** Why Kafka's tools cannot be run here, in one sentence; undefined when they can. */
export function kafkaToolsMissing() {
  if (process.platform !== 'linux') return 'the scripts that start Apache Kafka need Linux'
  const missing = ['java', 'mvn'].find(name => !hasProgram(name))
  return missing === undefined ? undefined : `Apache Kafka needs ${missing}, which is not on the PATH`
}

export const hasProgram = name => spawnSync(name, ['-version'], { stdio: 'ignore' }).error === undefined

/** Runs one tool to its end: `{ status, text }`, standard output and error together. */
export function runTool(...args) {
  return finish(spawn(tool, args, { stdio: ['ignore', 'pipe', 'pipe'] }), args.join(' '))
}

/** A tool that runs until it is stopped; `lines` are its output so far. */
export function startTool(...args) {
  return running(spawn(tool, args, { stdio: ['ignore', 'pipe', 'pipe'], detached: true }))
}

/** Compiles one source file against Kafka's jars; `start(...args)` runs its class. `version` chooses another release of Kafka. */
export function compileJava(sourceFile, mainClass, version = usualVersion()) {
  const classes = mkdtempSync(join(tmpdir(), 'brokerbench-java-'))
  const jars = join(jarFolder(version), '*')
  const answer = spawnSync('javac', ['-d', classes, '-cp', jars, sourceFile], { encoding: 'utf8', timeout: callTimeoutMs })
  if (answer.status !== 0) throw new Error(`javac: ${answer.stderr || answer.error?.message}`)
  const log = `-Dlog4j2.configurationFile=${join(peers, 'log4j2.properties')}`
  const all = ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', log, '-cp', `${classes}${delimiter}${jars}`, mainClass]
  return {
    javaArguments: all,
    start: (...args) => running(spawn('java', [...all, ...args], { stdio: ['ignore', 'pipe', 'pipe'], detached: true })),
    remove: () => rmSync(classes, { recursive: true, force: true }),
  }
}

const usualVersion = () =>
  process.env.KAFKA_VERSION || /<kafka\.version>(.*)<\/kafka\.version>/.exec(readFileSync(join(peers, 'pom.xml'), 'utf8'))[1]

/** Where Kafka's jars are. The first call fetches them. */
export function jarFolder(version = usualVersion()) {
  spawnSync('bash', ['-c', '. "$0"; ensure_jars', join(peers, 'common.sh')], {
    stdio: 'ignore',
    env: { ...process.env, KAFKA_VERSION: version },
  })
  return join(cache, `kafka-${version}`)
}

/** Fetches the dependencies of a pom.xml into the folder `name` of the user's cache, and returns their class path. */
export async function fetchJars(pom, name) {
  await promisify(execFile)('mvn', [
    '-q',
    '-B',
    '-f',
    pom,
    'dependency:copy-dependencies',
    `-DoutputDirectory=${join(cache, name)}`,
  ])
  return join(cache, name, '*')
}

function running(child) {
  const lines = []
  let rest = ''
  const self = { lines, stderr: '', process: child, until, end }
  child.stdout.on('data', chunk => {
    const parts = `${rest}${chunk}`.split('\n')
    rest = parts.pop()
    lines.push(...parts)
  })
  child.stderr.on('data', chunk => (self.stderr = (self.stderr + chunk).slice(-5_000)))
  const ended = new Promise(resolve => child.once('close', resolve))
  return self

  /** Waits until `holds(lines)`. */
  async function until(what, holds) {
    const deadline = Date.now() + callTimeoutMs
    while (!holds(lines)) {
      if (Date.now() > deadline) throw new Error(`not within two minutes: ${what}. ${lines.slice(-5).join('\n')} ${self.stderr}`)
      await new Promise(resolve => setTimeout(resolve, 50))
    }
  }
  async function end(signal = 'SIGTERM') {
    if (child.exitCode === null && child.signalCode === null) child.kill(signal)
    return ended
  }
}

function finish(child, what) {
  return new Promise((resolve, reject) => {
    let text = ''
    const timer = setTimeout(() => child.kill('SIGKILL'), callTimeoutMs)
    for (const stream of [child.stdout, child.stderr]) stream.on('data', chunk => (text += chunk))
    child.once('error', reject)
    child.once('close', status => {
      clearTimeout(timer)
      if (status === null) reject(new Error(`${what}: not done within two minutes: ${text}`))
      else resolve({ status, text })
    })
  })
}
