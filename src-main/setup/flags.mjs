// The flags of Brokerbench's own commands. The parsers and `--help` both read these tables, so neither can lack a flag. Plain JavaScript,
// because `npm start -- --help` answers before anything is installed.

const ofCluster = {
  brokers: { value: 'N', help: 'number of brokers, 1 to 9 (default: 3)' },
  port: { value: 'P', help: 'port of the first broker; the others use the next ones (default: 9092)' },
  secure: { help: 'add a listener with TLS, users and permissions' },
  'secure-name': { value: 'NAME', help: 'secure the cluster, and put this host name into its certificate; can be repeated' },
  registry: { help: 'start a schema registry, on port 8081 or the next free one' },
  'registry-port': { value: 'P', help: 'start a schema registry on this port' },
  override: { value: 'name=value', help: 'set a server property on every broker; can be repeated' },
}
const data = { value: 'DIR', help: 'where the cluster, the connections and the settings are kept' }
const open = { value: 'TARGET', help: 'show another cluster (HOST:PORT) or a log directory, and start no brokers' }

const ofServer = {
  ephemeral: { help: 'use a temporary directory, and stop with the program that started this one' },
  'ui-port': { value: 'P', help: 'port of the workbench (default: 9080)' },
  'ready-json': { help: 'print the addresses as JSON when everything is ready' },
}
const noUi = { help: 'start the cluster without the workbench' }

const ofNode = {
  config: { value: 'FILE', help: 'the server.properties of the node' },
  override: { value: 'name=value', help: 'set one of its properties; can be repeated' },
}

export const ownCommands = {
  serve: {
    usage: 'serve',
    summary: 'start a cluster, and its workbench for the browser',
    flags: { ...ofCluster, data, ...ofServer, 'no-ui': noUi, open },
  },
  open: {
    usage: 'open DIR | HOST:PORT | BUNDLE',
    summary: 'open the workbench on a log directory (read-only), on another cluster, or on a new cluster with a bundle',
    flags: { data, ...ofServer },
    unused: { ...ofCluster, 'no-ui': noUi, open },
  },
  proxy: {
    usage: 'proxy',
    summary: 'pass clients on to another cluster through local ports, for the doctor and for faults',
    flags: {
      to: { value: 'HOST:PORT', help: 'the bootstrap addresses of the cluster' },
      connection: { value: 'NAME', help: 'or -c: a saved connection, whose TLS, sign-in and tunnel the proxy uses' },
      'command-config': { value: 'FILE', help: 'client properties with which the proxy signs in' },
      port: { value: 'P', help: 'the first local port; the brokers get the next ones (default: any free ports)' },
      map: { value: 'A=B', help: 'reach the advertised address A at B; can be repeated' },
      'read-only': { help: 'refuse every request that would change the cluster' },
    },
  },
  scenario: {
    usage: 'scenario FILE -- COMMAND',
    summary: 'run your application through the faults of a scenario, and judge it',
    flags: {
      list: { help: 'list the shipped scenarios, whose names can stand for FILE' },
      print: { help: 'print the scenario, to copy and change it' },
      check: { help: 'only look for mistakes in the scenario' },
      report: { value: 'FILE', help: 'also write the report to this file, as Markdown' },
      json: { help: 'print the report as JSON' },
      restart: { help: 'start the application again when it crashes' },
      wait: { value: 'TIME', help: 'how long the application may take to connect (default: 1m)' },
    },
  },
  export: {
    usage: 'export --for kafka DIR',
    summary: 'write the cluster to DIR, with a compose file that runs it on Apache Kafka',
    flags: {
      for: { value: 'kafka', help: 'what will run the cluster' },
      data: { value: 'DIR', help: 'the data directory of the cluster' },
      port: { value: 'P', help: 'port of the first broker in Kafka (default: the ports that clients use now)' },
      override: ofCluster.override,
    },
  },
  broker: { usage: 'broker', summary: 'run a single broker', flags: ofNode },
  format: {
    usage: 'format',
    summary: 'prepare the log directories of a new broker',
    flags: {
      ...ofNode,
      'cluster-id': { value: 'ID', help: 'the cluster that it belongs to' },
      standalone: { help: 'make it the first controller of a new cluster' },
      'initial-controllers': { value: 'LIST', help: 'the first controllers of a new cluster, as ID@HOST:PORT:DIRECTORY-ID,…' },
      'add-scram': { value: 'USER', help: 'add a user, as SCRAM-SHA-512=[name=NAME,password=PASSWORD]; can be repeated' },
      'release-version': { value: 'V', help: 'feature levels of Kafka release V, such as 4.0 (default: the newest)' },
      feature: { value: 'name=level', help: 'set one feature level; can be repeated' },
    },
  },
}

export const windowCommand = {
  usage: '[DIR | HOST:PORT]',
  summary: 'open the window: with a cluster of its own, on a log directory, or on another cluster',
  flags: {
    ...ofCluster,
    registry: { help: 'start a schema registry, which the window does anyway' },
    data,
    open,
    connection: { value: 'ID', help: 'show this saved connection first' },
  },
}

/** The flags of `serve` that make no sense for a window. */
export const serverOnlyFlags = Object.keys(ownCommands.serve.flags).filter(name => !Object.hasOwn(windowCommand.flags, name))

export const startScriptFlags = {
  browser: { help: 'open no window, and print an address for your browser' },
  setup: { help: 'look for the Electron runtime again, even if it was not found before' },
}

export const startCommand = {
  usage: '--',
  summary: `open the window on a running cluster. No window opens with ${dashed(serverOnlyFlags)}`,
  flags: { ...startScriptFlags, ...ownCommands.serve.flags, connection: windowCommand.flags.connection },
}

const textColumn = 32

export const helpLine = (name, text) => `${`${name} `.padEnd(textColumn)}${text}\n`

export function flagLines({ flags }, indent = '  ') {
  const line = ([name, { value, help }]) => helpLine(`${indent}--${name}${value === undefined ? '' : ` ${value}`}`, help)
  return Object.entries(flags).map(line).join('')
}

export function commandHelp(command, program = 'brokerbench') {
  const { usage, summary, unused } = command
  const sentence = `${summary[0].toUpperCase()}${summary.slice(1)}.`
  const note =
    unused === undefined
      ? ''
      : `\nThese options of serve apply only to a bundle, since otherwise no cluster starts:\n  ${dashed(Object.keys(unused).filter(name => name !== 'open'))}\n`
  const line = usage.replace(/(?= -- )|$/, ' [options]')
  return `usage: ${program} ${line}\n\n${sentence}\n\n${flagLines(command)}${note}`
}

function dashed(names) {
  return names.map(name => `--${name}`).join(', ')
}
