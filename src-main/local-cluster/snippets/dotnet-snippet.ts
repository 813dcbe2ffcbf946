// A C# example for Confluent.Kafka that users can copy. It connects to the `target` cluster, produces one record and consumes it.
// The library wraps librdkafka, and offers its settings as properties: `sasl.username` becomes `SaslUsername`.
import type { ConnectionSecurity } from '../../contract/views/app.ts'
import { librdkafkaSettings, securityFiles, type SnippetTarget, usesSasl, usesTls } from './security-settings.ts'

const dotnetProtocols = { plaintext: 'Plaintext', tls: 'Ssl', 'sasl-plaintext': 'SaslPlaintext', 'sasl-tls': 'SaslSsl' } as const
const dotnetMechanisms = {
  PLAIN: 'Plain',
  'SCRAM-SHA-256': 'ScramSha256',
  'SCRAM-SHA-512': 'ScramSha512',
  OAUTHBEARER: 'OAuthBearer',
  AWS_MSK_IAM: 'OAuthBearer',
  GSSAPI: 'Gssapi',
} as const

export function dotnetSnippet(target: SnippetTarget): string {
  const settings = [`BootstrapServers = ${JSON.stringify(target.bootstrap)}`, ...dotnetSecuritySettings(target)]
  return `var client = new ClientConfig {
${settings.map(setting => `    ${setting},`).join('\n')}
};

using var producer = new ProducerBuilder<string, string>(client).Build();
var message = new Message<string, string> { Key = "A-1009", Value = "{\\"total\\":129.9}" };
var ack = await producer.ProduceAsync("first-steps", message);
Console.WriteLine(ack.TopicPartitionOffset);

var config = new ConsumerConfig(client) { GroupId = "first-steps-dotnet", AutoOffsetReset = AutoOffsetReset.Earliest };
using var consumer = new ConsumerBuilder<string, string>(config).Build();
consumer.Subscribe("first-steps");
while (true) {
    var result = consumer.Consume();
    Console.WriteLine($"{result.TopicPartitionOffset} {result.Message.Value}");
}`
}

function dotnetSecuritySettings(target: SnippetTarget): string[] {
  const { caFile = securityFiles.ca, security } = target
  if (security === null || security.protocol === 'plaintext') return []
  return [
    `SecurityProtocol = SecurityProtocol.${dotnetProtocols[security.protocol]}`,
    ...(usesSasl(security)
      ? [
          `SaslMechanism = SaslMechanism.${dotnetMechanisms[security.mechanism ?? 'PLAIN']}`,
          ...dotnetSaslSettings(security, target),
        ]
      : []),
    ...(usesTls(security) && security.caPem !== null ? [`SslCaLocation = ${JSON.stringify(caFile)}`] : []),
    ...(usesTls(security) && security.certificatePem !== null
      ? [`SslCertificateLocation = "${securityFiles.certificate}"`, `SslKeyLocation = "${securityFiles.key}"`]
      : []),
    ...(usesTls(security) && !security.verify ? ['EnableSslCertificateVerification = false'] : []),
  ]
}

/** Derives the SASL properties from librdkafka's settings. The mechanism and the OAuth method are enums in .NET, and are set separately. */
function dotnetSaslSettings(security: ConnectionSecurity, target: SnippetTarget): string[] {
  const properties = librdkafkaSettings(target)
    .filter(([name]) => name.startsWith('sasl.') && !/\.(mechanisms|method)$/.test(name))
    .map(([name, value]) => `${toDotnetProperty(name)} = ${JSON.stringify(value)}`)
  return security.mechanism === 'OAUTHBEARER' ? ['SaslOauthbearerMethod = SaslOauthbearerMethod.Oidc', ...properties] : properties
}

/** Converts `sasl.oauthbearer.client.id` to `SaslOauthbearerClientId`. */
const toDotnetProperty = (name: string): string =>
  name.replace(/(?:^|\.)([a-z])/g, (_all, letter: string) => letter.toUpperCase())
