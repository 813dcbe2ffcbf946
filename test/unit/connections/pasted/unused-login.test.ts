import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { readConnection } from '../../../../src-main/connections/pasted/read-connection.ts'

const noFiles = () => Promise.reject(new Error('no files'))
const paste = (text: string) => readConnection(text, noFiles)

const redpandaConnect = `input:
  kafka_franz:
    seed_brokers: [b:1]
    tls:
      enabled: true
    sasl:
      - mechanism: SCRAM-SHA-256
        username: zoe
        password: s3cret`
const fluentd = '<match a>\n brokers b:1\n sasl_over_ssl true\n username zoe\n password s3cret\n scram_mechanism sha256\n</match>'
const clickHouse = (password: string) =>
  `<clickhouse>\n <kafka>\n  <sasl_username>zoe</sasl_username>\n  <sasl_password>${password}</sasl_password>\n </kafka>\n</clickhouse>`

describe('a pasted login', () => {
  it.each([redpandaConnect, fluentd])('is applied whole: %j', async text => {
    expect(await paste(text)).toMatchObject({
      security: { protocol: 'sasl-tls', mechanism: 'SCRAM-SHA-256', username: 'zoe' },
      secrets: { password: 's3cret' },
      problems: [],
    })
  })

  it.each([
    [`${redpandaConnect}\n      - username: other`, 'user'],
    [fluentd.replace('scram_mechanism', 'auth_mechanism'), 'mechanism'],
    [clickHouse('s3cret'), 'password'],
    ['KAFKA_BROKERS=b:1\nKAFKA_SSL=true\nKAFKA_USER=zoe\nKAFKA_PWD=s3cret', 'password'],
    ['KAFKA_BROKERS=b:1\nKAFKA_SCRAM_USER=zoe', 'user'],
    ['kafka:\n  brokers: b:1\n  account:\n    password: s3cret', 'password'],
    ['rpk topic list --brokers b:1 --user zoe --password s3cret', 'password'],
    ['props.put("bootstrap.servers", "b:1");\nreader.option("kafka.sasl.mechanism", "PLAIN")', 'mechanism'],
  ])('is otherwise reported: %j', async (text, part) => {
    expect((await paste(text)).problems.join()).toContain(`the login may be incomplete: check the ${part}`)
  })

  it('is not confused with the user of a container', async () => {
    const read = await paste('docker run --user 1000 edenhill/kcat -b b:1 -L')
    expect(read.problems).toEqual([])
  })

  it("does not stop a command with a name that Kafka's tools ignore", async () => {
    const read = await readConnection('bootstrap.servers=b:1\nsasl.passwd=s3cret', noFiles, undefined, { hasSaslProtocol: false })
    expect(read).toMatchObject({ problems: [], warnings: [expect.stringMatching(/^sasl\.passwd \(line 2\) was not understood/)] })
  })
})

const carriers: readonly ((password: string) => string)[] = [
  clickHouse,
  password => `<password>\n${password}\n</password>`,
  password => `<property name="sasl.password" value="${password}"/>`,
  password => `(password "${password}")`,
  password => `user,password\nzoe,${password}`,
  password => `Password:\n${password}`,
  password => `The login is\n${password}`,
  password => `conf = {\n password: ${password}\n other: 1\n}`,
  password => `sasl.password=${password}`,
  password => `sasl.mechanism=PLAIN sasl.password=${password}`,
  password => `sasl.username=zoe;sasl.password=${password}`,
  password => `ssl.truststore.location=/a ssl.truststore.password=${password}`,
  password => `a.brokers=a:1 password=${password}\nb.brokers=SASL_SSL://zoe:${password}@b:1`,
  password => `bootstrap.servers=zoe:${password}@a:1\nbootstrap.servers=b:1`,
  password => `schema.registry.url=https://zoe:${password}@r`,
  password => `sasl.jaas.config=a.PlainLoginModule required username="zoe" password="<${password}>";`,
  password => `KafkaClient {\n a.PlainLoginModule required username=zoe password=${password} };`,
  password => `rpk topic list --brokers b:1 --password '${password}'`,
]

it('never repeats a password in the preview or a message', async () => {
  const password = fc.constantFrom('Canary7', 'Canary7==', 'x/Canary7,y', 'Canary7 z', 'Canary7!@#', 'Canary7=x')
  const context = fc.constantFrom('', 'bootstrap.servers=b:1\n', 'kafka:\n  brokers: b:1\n', '[kafka]\n')
  for (const carry of carriers) {
    const property = fc.asyncProperty(context, password, fc.boolean(), async (before, secret, isFile) => {
      // Without a label, nothing tells such a password from a setting.
      fc.pre(!carry(secret).endsWith('is\nCanary7=x'))
      const read = await readConnection(
        before + carry(secret),
        noFiles,
        undefined,
        isFile ? { hasSaslProtocol: false } : undefined,
      )
      const { sources, problems, warnings, unknown, outOfScope, withoutEffect, clusters } = read
      expect(JSON.stringify([sources, problems, warnings, unknown, outOfScope, withoutEffect, clusters])).not.toMatch(/canary/i)
    })
    await fc.assert(property, { numRuns: 150 })
  }
})
