#!/usr/bin/env node
// The steps behind the start scripts of the image; the first argument names one. Without a step it does them all, and arguments such as
// KAFKA_NODE_ID=2 set variables. BROKERBENCH_ROOT and BROKERBENCH_MAIN let it run outside a container.
import { spawnSync } from 'node:child_process'
import { lookup } from 'node:dns/promises'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { hostname, networkInterfaces } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'
import { defaultProperties, derivedVariables, formatArguments, propertiesOf, SettingsError } from './settings.mjs'

export { serverProperties } from './settings.mjs'

const root = process.env['BROKERBENCH_ROOT'] ?? '/'
const main = process.env['BROKERBENCH_MAIN'] ?? '/opt/brokerbench/node_modules/brokerbench/out/main'

/** The options of `kafka.docker.KafkaDockerWrapper setup`. */
const folderOptions = {
  'default-configs-dir': { type: 'string', short: 'D', default: join(root, 'etc/kafka/docker') },
  'mounted-configs-dir': { type: 'string', short: 'M', default: join(root, 'mnt/shared/config') },
  'final-configs-dir': { type: 'string', short: 'F', default: join(root, 'opt/kafka/config') },
}

const steps = {
  defaults: () => process.stdout.write(defaultProperties),
  /** Prints lines for the shell to evaluate. */
  configure() {
    for (const [name, value] of Object.entries(derived()))
      process.stdout.write(`export ${name}='${value.replaceAll("'", `'\\''`)}'\n`)
  },
  write: ([config]) => writeProperties(config, propertyFiles([])),
  /** Fails for formatted directories as Kafka's does, because scripts recognize the first start by that. */
  async setup(args) {
    const files = propertyFiles(args)
    writeProperties(files.final, files)
    if (!(await format(files.final))) throw new SettingsError('the log directories are already formatted')
  },
  async start(args) {
    const { config } = parseArgs({ args, options: { config: { type: 'string', short: 'C' } } }).values
    await start(config ?? propertyFiles([]).final)
  },
  async launch() {
    const files = propertyFiles([])
    writeProperties(files.final, files)
    await start(files.final)
  },
}

async function allSteps(args) {
  for (const argument of args) {
    const [, name, value] = /^(\w+)=([^]*)$/.exec(argument) ?? []
    if (name === undefined)
      throw new SettingsError(`${argument} is neither NAME=VALUE nor one of ${Object.keys(steps).join(', ')}`)
    process.env[name] = value
  }
  Object.assign(process.env, derived())
  await steps.launch()
}

function propertyFiles(args) {
  const { values } = parseArgs({ args, options: folderOptions })
  const fileIn = kind => join(values[`${kind}-configs-dir`], 'server.properties')
  return { defaults: fileIn('default'), mounted: fileIn('mounted'), final: fileIn('final') }
}

const textOf = path => readFileSync(path, 'utf8')
const optionalText = path => (existsSync(path) ? textOf(path) : undefined)
const derived = () =>
  derivedVariables(process.env, optionalText(propertyFiles([]).mounted), join(root, 'etc/kafka/secrets'), textOf)

function writeProperties(config, { mounted, defaults }) {
  mkdirSync(dirname(config), { recursive: true })
  writeFileSync(config, propertiesOf(process.env, optionalText(mounted), optionalText(defaults)), { mode: 0o600 })
}

/** The broker runs in this process, which gets the signals of the container. */
async function start(config) {
  // A test cluster has a temporary directory, which it formats itself.
  const hasApi = Boolean(process.env['BROKERBENCH_API_TOKEN'])
  if (!hasApi) await format(config)
  const [program, ...args] = hasApi ? ['broker-with-api.js', '--config', config] : ['kafka-commands.js', 'server-start', config]
  process.argv = [process.execPath, join(main, program), ...args]
  await import(pathToFileURL(process.argv[1]).href)
}

/** Resolves to false if the log directories were formatted before. */
async function format(config) {
  const args = await formatArguments(process.env, textOf(config), isOwnHost)
  if (args === undefined) {
    if (run('kafka-commands.js', ['storage', 'info', '--config', config]).status === 0) return false
    throw new SettingsError(
      'controller.quorum.bootstrap.servers names other controllers, and nothing says which of them found the cluster. You must ' +
        'specify one of the following: KAFKA_CONTROLLER_QUORUM_VOTERS instead, or KAFKA_INITIAL_CONTROLLERS=ID@HOST:PORT:DIRECTORY-ID,… ' +
        'on each of them. To join a running cluster, first run kafka-storage.sh format --no-initial-controllers.',
    )
  }
  const { status, stdout, stderr } = run('format.js', ['--config', config, ...args])
  if (status === 0 || /already formatted/i.test(stderr)) return status === 0
  process.stderr.write(`${stdout}${stderr}`)
  return process.exit(status ?? 1)
}

const run = (program, args) => spawnSync(process.execPath, [join(main, program), ...args], { encoding: 'utf8' })

async function isOwnHost(host) {
  // Kubernetes knows the full name of a pod only when it is ready.
  if (host.split('.')[0] === hostname()) return true
  const own = Object.values(networkInterfaces()).flatMap(addresses => addresses.map(({ address }) => address))
  const found = await lookup(host, { all: true }).catch(() => [])
  return found.length > 0 && found.every(({ address }) => own.includes(address) || /^(127\.|::1$|0\.0\.0\.0$)/.test(address))
}

/** The first process of a container ignores signals that it does not handle. The broker adds its own handlers when it starts. */
function endOnSignals() {
  for (const [signal, status] of Object.entries({ SIGINT: 130, SIGTERM: 143 }))
    process.on(signal, () => process.listenerCount(signal) === 1 && process.exit(status))
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  process.env['BROKERBENCH_IMAGE'] = '1'
  endOnSignals()
  const [step, ...args] = process.argv.slice(2)
  try {
    await (Object.hasOwn(steps, step) ? steps[step](args) : allSteps(process.argv.slice(2)))
  } catch (error) {
    // Errors with a code are about files or arguments, and their messages name them.
    if (!(error instanceof SettingsError) && error.code === undefined) throw error
    process.stderr.write(`brokerbench: ${error.message}\n`)
    process.exitCode = 1
  }
}
