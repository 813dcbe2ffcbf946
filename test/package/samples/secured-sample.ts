// A secured data directory that requires authentication. The same functions freeze a release and check today's package.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Producer } from '../../../broker-core/client/node/index.ts'
import { connectWorkbench } from '../../helpers/app/workbench-call.ts'
import { loadClient, runCommand, serve, type Installation } from '../../helpers/releases/programs.ts'
import type { Passwords } from '../../helpers/releases/frozen.ts'
import { readTopic } from '../read-topic.ts'

const clientFile = (data: string, name: string) => join(data, 'security', 'clients', name)

export const readAuthority = (data: string): string => readFileSync(clientFile(data, 'ca.pem'), 'utf8')

export async function writeSecured(installation: Installation, data: string): Promise<{ ca: string; passwords: Passwords }> {
  const client = loadClient(installation)
  const { ready, stop } = await serve(installation, ['--data', data, '--secure'])
  const command = (line: string) => runCommand(installation, [...line.split(' '), '-b', ready.bootstrap])
  try {
    await command('topics --create --topic orders --config retention.ms=-1')
    await command('acls --add --deny-principal User:app --operation Write --topic orders')
    const producer = new client.Producer({ 'bootstrap.servers': ready.bootstrap })
    await producer.send({ topic: 'orders', value: 'two apples' }).finally(() => producer.close())
    const workbench = await connectWorkbench(ready.workbench)
    await workbench.call('local.closePlain', { isClosed: true }).finally(() => workbench.close())
  } finally {
    await stop()
  }
  const readPassword = (name: string) => /^sasl\.password=(.*)$/m.exec(readFileSync(clientFile(data, name), 'utf8'))?.[1] ?? ''
  const passwords = { admin: readPassword('admin.librdkafka.properties'), app: readPassword('librdkafka.properties') }
  return { ca: readAuthority(data), passwords }
}

/** Serves the directory, and returns what its users can and cannot do. */
export async function readSecured(installation: Installation, data: string, passwords: Passwords): Promise<object> {
  const client = loadClient(installation)
  const { ready, stop } = await serve(installation, ['--data', data])
  const connectAs = (user: keyof Passwords) =>
    ({
      'bootstrap.servers': ready.secure ?? '',
      'security.protocol': 'SASL_SSL',
      'ssl.truststore.certificates': readAuthority(data),
      'sasl.mechanism': 'SCRAM-SHA-512',
      'sasl.username': user,
      'sasl.password': passwords[user],
    }) as const
  try {
    const workbench = await connectWorkbench(ready.workbench)
    const security = (await workbench.call('local.security').finally(() => workbench.close())) as { isPlainClosed: boolean }
    return {
      isPlainClosed: security.isPlainClosed,
      records: await readTopic(installation, connectAs('app'), 'orders'),
      producedByApp: await produceOnce(new client.Producer(connectAs('app'))),
      producedByAdmin: await produceOnce(new client.Producer(connectAs('admin'))),
    }
  } finally {
    await stop()
  }
}

/** Returns the offset of the record, or the error code. */
function produceOnce(producer: Producer): Promise<number | string> {
  return producer
    .send({ topic: 'orders', value: 'one pear' })
    .then(
      ({ offset }) => offset,
      (error: { code: string }) => error.code,
    )
    .finally(() => producer.close())
}
