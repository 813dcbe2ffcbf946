#!/usr/bin/env node
// The `brokerbench` command: serve, broker, format, open, and Kafka's own commands. In a checkout it first installs dependencies and
// builds, if necessary. The npm package is already built.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { ensureBuild, ensureDependencies, isBuiltFrom, projectFolder, requireNode } from './steps.mjs'

const usage = `usage: brokerbench <command> [options]

  serve                           start a cluster and its workbench in the browser
    --brokers N                   number of brokers (default: 3)
    --port P                      port of the first broker; the others use the next ones (default: 9092)
    --data DIR                    where the cluster keeps its files
    --ephemeral                   use a temporary directory, and stop with the program that started this
    --ui-port P                   port of the workbench (default: 9080)
    --no-ui                       start the cluster only
    --registry                    also start a schema registry, on port 8081 or the next free one
    --registry-port P             also start a schema registry on this port, such as 8081
    --override name=value         set a server property on every broker; can be repeated
    --ready-json                  print the addresses as JSON once the cluster is ready

  open DIR | HOST:PORT            open the workbench on a log directory (read-only) or on another cluster

  broker                          run a single broker
    --config server.properties    its properties file
    --override name=value         set one of its properties; can be repeated

  format                          prepare the log directories of a new broker
    --config server.properties    its properties file
    --cluster-id ID               the cluster that it belongs to
    --standalone                  make it the first controller of a new cluster
    --initial-controllers LIST    the first controllers of a new cluster, as ID@HOST:PORT:DIRECTORY-ID,…
    --release-version V           feature levels of Kafka release V, such as 4.0 (default: the newest)
    --feature name=level          set one feature level; can be repeated

Kafka's own commands, without a JVM; each explains itself with --help:
  topics, console-producer, console-consumer, consumer-groups, configs, get-offsets, delete-records, broker-api-versions, cluster,
  metadata-quorum, features, log-dirs, leader-election, reassign-partitions, transactions, dump-log, client-metrics, acls, groups,
  share-groups, streams-groups, producer-perf-test, consumer-perf-test, verifiable-producer, verifiable-consumer, e2e-latency,
  delegation-tokens, streams-application-reset, storage, server-start, server-stop, run-class, replica-verification,
  console-share-consumer, share-consumer-perf-test, verifiable-share-consumer
  (not here, and each says why: connect-standalone, connect-distributed, connect-mirror-maker, connect-plugin-path, trogdor, jmx,
  metadata-shell)

Beyond Kafka's:
  browse TOPIC    decoded records: the newest, between two times, or those that match
  lag [--watch]   how far consumer groups are behind
  mcp [--allow-writes]
                  a cluster for agents, by the Model Context Protocol
  completion bash | zsh | fish
  install-shims DIR
        kafka-topics.sh and the others as programs in a folder, so that scripts which call Kafka's tools run unchanged
`

requireNode()
const [command, ...args] = process.argv.slice(2)
const isOurs = ['serve', 'broker', 'format', 'open'].includes(command)
const asksForHelp = (isOurs ? [command, ...args] : [command]).some(it => it === '--help' || it === '-h')
if (command === undefined || command === 'help' || asksForHelp) {
  process.stdout.write(usage)
  process.exit(command === undefined ? 2 : 0)
}
if (command === '--version' || command === '-v') {
  process.stdout.write(`${JSON.parse(readFileSync(join(projectFolder, 'package.json'), 'utf8')).version}\n`)
  process.exit(0)
}

const say = text => process.stderr.write(`Brokerbench: ${text}\n`)
const needsBroker = isOurs || command === 'storage' || command === 'server-start'
if (needsBroker || !isBuiltFrom(['src-main/kafka-commands', 'src-main/setup', 'broker-core/client', 'package-lock.json'])) {
  ensureDependencies(say)
  ensureBuild(say)
}
const entry = join(projectFolder, 'out', 'main', isOurs ? `${command}.js` : 'kafka-commands.js')
process.argv = [process.execPath, entry, ...(isOurs ? args : [command, ...args])]
await import(pathToFileURL(entry).href)
