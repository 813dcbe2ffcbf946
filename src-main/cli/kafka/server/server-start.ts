import { spawn } from 'node:child_process'
import { closeSync, mkdirSync, openSync } from 'node:fs'
import { join } from 'node:path'
import { parseJavaProperties } from '../../../shared/text/java-properties.ts'
import { decodeText } from '../../../shared/text/decode-text.ts'
import { command } from '../../shell/command.ts'
import { UsageFailure } from '../../shell/failure.ts'
import type { CommandIo } from '../../shell/io.ts'
import { flag, texts } from '../../shell/options.ts'
import { registerServer } from './running-servers.ts'

export const serverStart = command({
  summary: 'Runs a broker with a server.properties file, until it is stopped.',
  options: {
    daemon: flag('run in the background; the output goes to kafkaServer.out in the folder $LOG_DIR, or logs'),
    override: texts('NAME=VALUE', 'a property that replaces that of the file; may be repeated'),
  },
  isLocal: true,
  examples: ['config/server.properties'],
  async run({ given, io, rest }) {
    const [file, ...others] = rest
    if (file === undefined || others.length > 0) throw new UsageFailure('server-start needs one server.properties file')
    const properties = parseJavaProperties(decodeText(io.readFile(file)).text)
    const overrides = given.override.flatMap(pair => ['--override', pair])
    if (given.daemon) return startInBackground(io, ['server-start', file, ...overrides])
    registerServer({
      nodeId: properties.get('node.id') ?? properties.get('broker.id') ?? '',
      roles: properties.get('process.roles') ?? '',
    })
    return io.become('broker', ['--config', file, ...overrides])
  },
})

function startInBackground(io: CommandIo, words: readonly string[]): void {
  const folder = io.environment('LOG_DIR') ?? 'logs'
  mkdirSync(folder, { recursive: true })
  const output = openSync(join(folder, 'kafkaServer.out'), 'w')
  const [program = process.execPath, ...first] = io.program
  spawn(program, [...first, ...words], { detached: true, stdio: ['ignore', output, output] }).unref()
  closeSync(output)
}
