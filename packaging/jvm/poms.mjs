// The published POMs. Neither has a third-party dependency, so nothing can clash with a user's versions of JUnit, Spring or Kafka.
import { version } from '../runtime/runtime.mjs'

export const libraryId = 'brokerbench-junit'
export const runtimeIdOf = platform => `brokerbench-runtime-${platform}`

const systems = { linux: '<name>linux</name>', darwin: '<family>mac</family>', win32: '<family>windows</family>' }
/** The values of the JVM's `os.arch`. */
const architectureOf = (system, cpu) => (cpu === 'arm64' ? 'aarch64' : system === 'darwin' ? 'x86_64' : 'amd64')

/**
 * Users declare only the library. Maven activates the profile of its platform, which deactivates the default one. Gradle evaluates only
 * the default profile, and so gets all runtimes.
 */
export function libraryPom(platforms, homepage) {
  const profiles = platforms.map(platform => {
    const [system, cpu] = platform.split('-')
    return profile(platform, `<os>${systems[system]}<arch>${architectureOf(system, cpu)}</arch></os>`, [platform])
  })
  const fallback = profile('all-platforms', '<activeByDefault>true</activeByDefault>', platforms)
  const description = 'A Kafka cluster for JUnit Jupiter and Spring Boot tests, without Docker.'
  return pom(libraryId, description, homepage, `\n  <profiles>${fallback}${profiles.join('')}\n  </profiles>`)
}

export function runtimePom(platform, homepage) {
  const description = `Brokerbench and Node for ${platform}. The licenses of Node and other bundled software are in runtime.zip.`
  return pom(runtimeIdOf(platform), description, homepage, '')
}

function profile(id, activation, platforms) {
  const dependencies = platforms.map(
    platform => `
        <dependency>
          <groupId>org.brokerbench</groupId>
          <artifactId>${runtimeIdOf(platform)}</artifactId>
          <version>${version}</version>
          <scope>runtime</scope>
        </dependency>`,
  )
  return `
    <profile>
      <id>${id}</id>
      <activation>${activation}</activation>
      <dependencies>${dependencies.join('')}
      </dependencies>
    </profile>`
}

function pom(artifactId, description, homepage, profiles) {
  const links =
    homepage === undefined
      ? ''
      : `\n  <url>${homepage}</url>\n  <scm><url>${homepage}</url><connection>scm:git:${homepage}.git</connection></scm>`
  return `<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.brokerbench</groupId>
  <artifactId>${artifactId}</artifactId>
  <version>${version}</version>
  <name>${artifactId}</name>
  <description>${description}</description>${links}
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0.txt</url></license>
  </licenses>
  <developers>
    <developer><name>The Brokerbench authors</name></developer>
  </developers>${profiles}
</project>
`
}
