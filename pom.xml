<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" child.project.url.inherit.append.path="false" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.paxos</groupId>
  <artifactId>paxos-parent</artifactId>
  <version>0.7.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Paxos</name>
  <description>An embeddable Multi-Paxos replicated log for the JVM</description>
  <url>${repository.url}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>

  <developers>
    <developer>
      <name>The contributors to this project</name>
      <url>${repository.url}</url>
    </developer>
  </developers>

  <modules>
    <module>paxos-core</module>
    <module>paxos-core/simulation</module>
    <module>paxos-transport-netty</module>
    <module>paxos-examples</module>
  </modules>

  <scm child.scm.connection.inherit.append.path="false" child.scm.developerConnection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
    <connection>scm:git:${repository.url}</connection>
    <developerConnection>scm:git:${repository.url}</developerConnection>
    <url>${repository.url}</url>
  </scm>

  <properties>
    <!-- The project has no public address yet. A release must set it: see docs/reference/releasing.md. -->
    <repository.url/>
    <!-- Only the profile "upload" gives the upload to Maven Central a phase. -->
    <release.uploadPhase>none</release.uploadPhase>

    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <!-- A fixed time makes the jars reproducible. Update it with each release. -->
    <project.build.outputTimestamp>2027-01-04T00:00:00Z</project.build.outputTimestamp>
    <maven.build.timestamp.format>yyyyMMdd-HHmmss</maven.build.timestamp.format>

    <!-- Runtime dependencies of the library. -->
    <slf4j.version>2.0.20</slf4j.version>
    <netty.version>4.2.22.Final</netty.version>
    <!-- Nullness annotations, needed only to compile. -->
    <jspecify.version>1.0.1</jspecify.version>
    <!-- Optional for the library, and runtime dependencies of the examples. -->
    <micrometer.version>1.18.1</micrometer.version>
    <!-- RocksLibrary names this version too. The jar without a classifier supports all platforms. -->
    <rocksdb.version>11.14.0</rocksdb.version>
    <rocksdb.classifier/>
    <sqlite.version>3.55.0.0</sqlite.version>
    <jackson3.version>3.3.1</jackson3.version>
    <jackson2.version>2.23.1</jackson2.version>
    <jackson-annotations.version>2.23</jackson-annotations.version>
    <!-- Optional for the library. It is compiled against the older Spring Boot, and the examples test the newer. -->
    <spring-boot3.version>3.5.16</spring-boot3.version>
    <spring-boot.version>4.2.1</spring-boot.version>
    <hamcrest.version>3.0</hamcrest.version>
    <mockito.version>5.25.0</mockito.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <!-- Runtime dependencies of the examples. -->
    <picocli.version>4.7.7</picocli.version>
    <logback.version>1.6.10</logback.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>

    <!-- Tests. The enforcer rule below explains why jqwik stays at 1.9.3. -->
    <junit.version>6.1.3</junit.version>
    <jqwik.version>1.9.3</jqwik.version>
    <archunit.version>1.5.1</archunit.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jimfs.version>1.3.2</jimfs.version>
    <!-- Z3 5 needs glibc 2.38, which Debian 12 lacks. -->
    <z3.version>4.14.1</z3.version>
    <lincheck.version>3.7</lincheck.version>
    <spotbugs.version>4.10.5</spotbugs.version>
    <kotlin.version>2.5.0</kotlin.version>
    <jedis.version>8.0.2</jedis.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <!-- Microbenchmarks. -->
    <jmh.version>1.37</jmh.version>

    <!-- Checks. -->
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <palantir.version>2.103.0</palantir.version>

    <repository.directory>${project.basedir}/..</repository.directory>

    <checks.skip>false</checks.skip>
    <checks.directory>${project.basedir}/target/checks</checks.directory>

    <!-- Tags select the tests. docs/reference/contributing.md explains each tag, and the profiles change these lists. -->
    <test.excludedTags>slow,planted,upgrade,simulation,exclusive</test.excludedTags>
    <it.excludedTags>slow,planted,upgrade,simulation,exclusive</it.excludedTags>
    <thorough.excludedTags>thorough,power</thorough.excludedTags>
    <!-- The tags "simulation" and "exclusive" need JVMs with other options, so each has an execution of its own. -->
    <test.ownJvmsPhase>none</test.ownJvmsPhase>
    <it.ownJvmsPhase>none</it.ownJvmsPhase>
    <skipUnitTests>false</skipUnitTests>

    <!-- Many tests wait for timeouts and disks, so four JVMs are needed to use two cores. -->
    <test.forks>4</test.forks>
    <it.forks>2</it.forks>
    <test.timeout>5 m</test.timeout>
    <test.thorough>false</test.thorough>
    <test.failFast>false</test.failFast>
    <test.requirePrerequisites>false</test.requirePrerequisites>
    <!-- Planted bugs need much metaspace. Huge pages save page faults, but only Linux has that option. -->
    <!-- Verifying each class at each start costs time. PackagingIT verifies the classes of the server's jar. -->
    <!-- Jazzer attaches an agent to its own JVM, and newer JDKs warn unless that is enabled. -->
    <test.jvm>-Xmx1g -XX:+UseSerialGC -XX:MetaspaceSize=256m
      -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages
      -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
      -XX:+EnableDynamicAgentLoading ${test.jvm.arguments}</test.jvm>
    <test.jvm.arguments/>
    <!-- In most tests the optimizing JIT takes more processor time than it saves. -->
    <test.jvm.jit>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</test.jvm.jit>
    <!-- With the default inlining, the JIT takes as much processor time as the simulations. -->
    <simulation.jvm.jit>-XX:FreqInlineSize=50 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=6
      -XX:LoopOptsCount=5</simulation.jvm.jit>
    <!-- Autodetection registers LeakGate and FailFast. A test that hangs fails with a thread dump. -->
    <test.configuration>jqwik.database = target/jqwik-database
      jqwik.reporting.onlyfailures = true
      junit.jupiter.extensions.autodetection.enabled = true
      junit.jupiter.execution.timeout.default = ${test.timeout}
      junit.jupiter.execution.timeout.threaddump.enabled = true
      paxos.skips.print = true
      paxos.failFast.enabled = ${test.failFast}
      paxos.failFast.marker = target/failed-${maven.build.timestamp}
      jazzer.hooks = ${jazzer.hooks}</test.configuration>
    <!-- Without hooks, fuzz tests only replay their saved inputs. See docs/reference/contributing.md. -->
    <jazzer.hooks>false</jazzer.hooks>

    <!-- A library module lists the test classes that others use. A build that skips the tests compiles only these. -->
    <testJar.includes>none</testJar.includes>
    <testCompile.includes>**/*.java</testCompile.includes>

    <!-- These checks concern libraries and annotations that the project does not use. They only cost time. -->
    <errorprone.irrelevant>-Xep:ASTHelpersSuggestions:OFF -Xep:AndroidInjectionBeforeSuper:OFF
      -Xep:AssertEqualsArgumentOrderChecker:OFF -Xep:AsyncCallableReturnsNull:OFF
      -Xep:AsyncFunctionReturnsNull:OFF -Xep:AutoValueBoxedValues:OFF
      -Xep:AutoValueBuilderDefaultsInConstructor:OFF -Xep:AutoValueConstructorOrderChecker:OFF
      -Xep:AutoValueSubclassLeaked:OFF -Xep:BundleDeserializationCast:OFF -Xep:CacheLoaderNull:OFF
      -Xep:ChainedAssertionLosesContext:OFF -Xep:CheckNotNullMultipleTimes:OFF -Xep:CompileTimeConstant:OFF
      -Xep:DaggerProvidesNull:OFF -Xep:DirectInvocationOnMock:OFF -Xep:DoNotMock:OFF -Xep:DoNotMockAutoValue:OFF
      -Xep:EmptySetMultibindingContributions:OFF -Xep:ExpensiveLenientFormatString:OFF
      -Xep:FloatingPointAssertionWithinEpsilon:OFF -Xep:FloggerArgumentToString:OFF -Xep:FloggerFormatString:OFF
      -Xep:FloggerLogString:OFF -Xep:FloggerLogVarargs:OFF -Xep:FloggerPerWithoutRateLimit:OFF
      -Xep:FloggerSplitLogStatement:OFF -Xep:FloggerStringConcatenation:OFF -Xep:ForOverride:OFF
      -Xep:FormatStringAnnotation:OFF -Xep:FutureTransformAsync:OFF
      -Xep:FuturesGetCheckedIllegalExceptionType:OFF -Xep:FuzzyEqualsShouldNotBeUsedInEqualsMethod:OFF
      -Xep:GuiceInjectOnFinalField:OFF -Xep:GuiceNestedCombine:OFF -Xep:IgnoredPureGetter:OFF -Xep:Immutable:OFF
      -Xep:IncompatibleArgumentType:OFF -Xep:InjectedConstructorAnnotations:OFF -Xep:InlineMeInliner:OFF
      -Xep:InlineMeSuggester:OFF -Xep:InlineMeValidator:OFF -Xep:IsLoggableTagLength:OFF
      -Xep:JUnit3FloatingPointComparisonWithoutDelta:OFF -Xep:JUnit3TestNotRun:OFF
      -Xep:JUnit4ClassAnnotationNonStatic:OFF -Xep:JUnit4ClassUsedInJUnit3:OFF -Xep:JUnit4SetUpNotRun:OFF
      -Xep:JUnit4TearDownNotRun:OFF -Xep:JUnit4TestNotRun:OFF -Xep:JUnit4TestsNotRunWithinEnclosed:OFF
      -Xep:JUnitAssertSameCheck:OFF -Xep:JUnitIncompatibleType:OFF -Xep:JUnitParameterMethodNotFound:OFF
      -Xep:JavaxInjectOnAbstractMethod:OFF -Xep:JodaConstructors:OFF -Xep:JodaDateTimeConstants:OFF
      -Xep:JodaDurationWithMillis:OFF -Xep:JodaInstantWithMillis:OFF -Xep:JodaNewPeriod:OFF
      -Xep:JodaPlusMinusLong:OFF -Xep:JodaTimeConverterManager:OFF -Xep:JodaToSelf:OFF
      -Xep:JodaWithDurationAddedLong:OFF -Xep:LenientFormatStringValidation:OFF -Xep:LiteByteStringUtf8:OFF
      -Xep:LiteEnumValueOf:OFF -Xep:LiteProtoToString:OFF -Xep:MemoizeConstantVisitorStateLookups:OFF
      -Xep:MisformattedTestData:OFF -Xep:MislabeledAndroidString:OFF -Xep:MisplacedScopeAnnotations:OFF
      -Xep:MissingRefasterAnnotation:OFF -Xep:MissingTestCall:OFF -Xep:MixedDescriptors:OFF
      -Xep:MockIllegalThrows:OFF -Xep:MockNotUsedInProduction:OFF -Xep:MockitoUsage:OFF -Xep:MultimapKeys:OFF
      -Xep:NonFinalCompileTimeConstant:OFF -Xep:OverridesGuiceInjectableMethod:OFF
      -Xep:OverridesJavaxInjectableMethod:OFF -Xep:PreconditionsCheckNotNullRepeated:OFF
      -Xep:PreconditionsInvalidPlaceholder:OFF -Xep:PreferInstanceofOverGetKind:OFF
      -Xep:PrivateSecurityContractProtoAccess:OFF -Xep:ProtoBuilderReturnValueIgnored:OFF
      -Xep:ProtoDurationGetSecondsGetNano:OFF -Xep:ProtoStringFieldReferenceEquality:OFF
      -Xep:ProtoTimestampGetSecondsGetNano:OFF -Xep:ProtoTruthMixedDescriptors:OFF
      -Xep:ProtocolBufferOrdinal:OFF -Xep:QualifierOrScopeOnInjectMethod:OFF
      -Xep:RectIntersectReturnValueIgnored:OFF -Xep:RedundantSetterCall:OFF -Xep:RestrictedApi:OFF
      -Xep:RobolectricShadowDirectlyOn:OFF -Xep:RuleNotRun:OFF -Xep:RxReturnValueIgnored:OFF
      -Xep:SelfAssertion:OFF -Xep:SetUnrecognized:OFF -Xep:ShouldHaveEvenArgs:OFF -Xep:StaticMockMember:OFF
      -Xep:ThrowIfUncheckedKnownChecked:OFF -Xep:ThrowIfUncheckedKnownUnchecked:OFF -Xep:TreeToString:OFF
      -Xep:TruthAssertExpected:OFF -Xep:TruthConstantAsserts:OFF -Xep:TruthGetOrDefault:OFF
      -Xep:TruthIncompatibleType:OFF -Xep:TypeEquals:OFF -Xep:UnnecessaryCopy:OFF
      -Xep:UnnecessaryMethodInvocationMatcher:OFF -Xep:UnnecessaryQualifier:OFF
      -Xep:WakelockReleasedDangerously:OFF</errorprone.irrelevant>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${opentelemetry.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.paxos</groupId>
        <artifactId>paxos-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.paxos</groupId>
        <artifactId>paxos-core</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.paxos</groupId>
        <artifactId>paxos-simulation</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.paxos</groupId>
        <artifactId>paxos-transport-netty</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.paxos</groupId>
        <artifactId>paxos-transport-netty</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer-junit</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.jimfs</groupId>
        <artifactId>jimfs</artifactId>
        <version>${jimfs.version}</version>
      </dependency>
      <dependency>
        <groupId>tools.aqua</groupId>
        <artifactId>z3-turnkey</artifactId>
        <version>${z3.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jetbrains.lincheck</groupId>
        <artifactId>lincheck</artifactId>
        <version>${lincheck.version}</version>
        <exclusions>
          <exclusion>
            <groupId>org.jetbrains</groupId>
            <artifactId>annotations</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.github.spotbugs</groupId>
        <artifactId>spotbugs-annotations</artifactId>
        <version>${spotbugs.version}</version>
        <exclusions>
          <exclusion>
            <groupId>com.google.code.findbugs</groupId>
            <artifactId>jsr305</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- Lincheck's dependencies name several versions. -->
      <dependency>
        <groupId>org.jetbrains.kotlin</groupId>
        <artifactId>kotlin-stdlib</artifactId>
        <version>${kotlin.version}</version>
      </dependency>
      <dependency>
        <groupId>redis.clients</groupId>
        <artifactId>jedis</artifactId>
        <version>${jedis.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lettuce</groupId>
        <artifactId>lettuce-core</artifactId>
        <version>${lettuce.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- Test frameworks of all modules. -->
  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <targetPath>META-INF</targetPath>
        <directory>${repository.directory}</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
      </resource>
    </resources>
    <testResources>
      <testResource>
        <directory>src/test/resources</directory>
      </testResource>
      <testResource>
        <targetPath>META-INF</targetPath>
        <directory>${repository.directory}</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
      </testResource>
    </testResources>

    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
          <configuration>
            <!-- The test jars need their resources even with -Dmaven.test.skip. -->
            <skip>false</skip>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <!-- Only the profiles "docs" and "release" run this plugin. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
          <executions>
            <execution>
              <id>sources</id>
              <goals>
                <goal>jar-no-fork</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <!-- Only the profiles "gate", "thorough", "docs" and "release" run this plugin. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <!-- Only the root has this file, so only the site of all modules gets an overview. -->
            <overview>${project.basedir}/docs/javadoc-overview.html</overview>
            <!-- The plugin would also document qualified exports. -->
            <excludePackageNames>*.internal:*.internal.*:*.internal.*.*:*.internal.*.*.*</excludePackageNames>
            <doclint>all,-missing</doclint>
            <quiet>true</quiet>
            <notimestamp>true</notimestamp>
            <detectOfflineLinks>false</detectOfflineLinks>
            <!-- The goal aggregate builds one site for all library modules, with src/main/javadoc. -->
            <skippedModules>paxos-examples</skippedModules>
            <doctitle>${project.name} ${project.version}</doctitle>
            <additionalJOptions>
              <option>-J-XX:TieredStopAtLevel=1</option>
              <!-- Without these options, the locale of the machine decides how the tool reads and writes text. -->
              <option>-J-Dfile.encoding=UTF-8</option>
              <option>-J-Duser.language=en</option>
            </additionalJOptions>
          </configuration>
          <executions>
            <execution>
              <id>javadoc</id>
              <goals>
                <goal>jar</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>enforce</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <dependencyConvergence/>
                <banDuplicatePomDependencyVersions/>
                <bannedDependencies>
                  <excludes>
                    <!-- From version 1.10, jqwik prints instructions for automated readers into the test output. -->
                    <exclude>net.jqwik:*:[1.10,)</exclude>
                    <!-- The transport needs only seven Netty jars. -->
                    <exclude>io.netty:netty-all</exclude>
                    <!-- The application chooses the logging backend. -->
                    <exclude>ch.qos.logback:*:*:*:compile</exclude>
                    <exclude>org.apache.logging.log4j:*:*:*:compile</exclude>
                    <exclude>log4j:*:*:*:compile</exclude>
                    <exclude>org.slf4j:slf4j-simple:*:*:compile</exclude>
                    <exclude>org.slf4j:slf4j-jdk14:*:*:compile</exclude>
                    <exclude>org.slf4j:slf4j-nop:*:*:compile</exclude>
                    <exclude>org.slf4j:slf4j-reload4j:*:*:compile</exclude>
                    <exclude>commons-logging:*:*:*:compile</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <lineEndings>UNIX</lineEndings>
          <java>
            <includes>
              <!-- The pattern includes src/jmh/java. -->
              <include>src/*/java/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>${palantir.version}</version>
            </palantirJavaFormat>
            <licenseHeader>
              <content>// SPDX-License-Identifier: Apache-2.0</content>
              <delimiter>(package|import|module|open|@|/\*\*)</delimiter>
            </licenseHeader>
          </java>
          <pom>
            <sortPom>
              <expandEmptyElements>false</expandEmptyElements>
              <keepBlankLines>true</keepBlankLines>
              <nrOfIndentSpace>2</nrOfIndentSpace>
              <sortProperties>false</sortProperties>
              <sortDependencies>none</sortDependencies>
              <sortPlugins>none</sortPlugins>
            </sortPom>
          </pom>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>check</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <skip>${checks.skip}</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <showWarnings>true</showWarnings>
          <showDeprecation>true</showDeprecation>
          <parameters>true</parameters>
          <!-- The processor path holds only compiler plugins. -->
          <proc>none</proc>
          <!-- Otherwise the JVM generates code for each concatenation, which slows starts and failovers. -->
          <compilerArgs>
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
          <annotationProcessorPaths>
            <path>
              <groupId>com.google.errorprone</groupId>
              <artifactId>error_prone_core</artifactId>
              <version>${errorprone.version}</version>
            </path>
            <path>
              <groupId>com.uber.nullaway</groupId>
              <artifactId>nullaway</artifactId>
              <version>${nullaway.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- The test jars are built even with -Dmaven.test.skip, because other modules depend on them. -->
              <skip>false</skip>
              <testIncludes>${testCompile.includes}</testIncludes>
              <!-- Tests use the class path, because they share packages with the main code. -->
              <useModulePath>false</useModulePath>
            </configuration>
          </execution>
          <!--
            The static checks take four times as long as the compiler alone. So `mvn test` leaves them out, and
            `mvn verify` compiles a second time. It checks only the files that have changed since they last passed.
            The plugin warns that it overwrites the artifact's file. The jar replaces that file in the next phase.
          -->
          <execution>
            <id>check-main</id>
            <goals>
              <goal>compile</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <skipMain>${checks.skip}</skipMain>
              <outputDirectory>${checks.directory}/main/classes</outputDirectory>
              <useIncrementalCompilation>false</useIncrementalCompilation>
              <failOnWarning>true</failOnWarning>
              <compilerArgs>
                <!-- The check "exports" would force modular applications to compile with JSpecify. -->
                <!-- The check "requires-automatic" would reject Micrometer and RocksDB, which are no named modules. -->
                <arg>-Xlint:all,-exports,-requires-automatic</arg>
                <!-- Finds the Javadoc errors that would stop a release. -->
                <arg>-Xdoclint:all/protected,-missing</arg>
                <!-- Error Prone requires these two options. -->
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xplugin:ErrorProne -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.paxos
                  ${errorprone.irrelevant}</arg>
              </compilerArgs>
            </configuration>
          </execution>
          <execution>
            <id>check-tests</id>
            <goals>
              <goal>testCompile</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <skip>${checks.skip}</skip>
              <!-- The default would add the code that JMH generates. -->
              <compileSourceRoots>
                <root>${project.build.testSourceDirectory}</root>
              </compileSourceRoots>
              <outputDirectory>${checks.directory}/tests/test-classes</outputDirectory>
              <useIncrementalCompilation>false</useIncrementalCompilation>
              <failOnWarning>true</failOnWarning>
              <useModulePath>false</useModulePath>
              <compilerArgs>
                <arg>-Xlint:all</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <!-- NullAway is off, because tests pass null on purpose and JUnit injects fields. -->
                <arg>-Xplugin:ErrorProne -Xep:NullAway:OFF ${errorprone.irrelevant}</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <skipTests>${skipUnitTests}</skipTests>
          <excludedGroups>${test.excludedTags},${thorough.excludedTags}</excludedGroups>
          <forkCount>${test.forks}</forkCount>
          <argLine>${test.jvm} ${test.jvm.jit}</argLine>
          <!-- The longest classes, PlantedBugsTest and TlsOperationsTest, must not start last. -->
          <runOrder>reversealphabetical</runOrder>
          <useModulePath>false</useModulePath>
          <trimStackTrace>false</trimStackTrace>
          <systemPropertyVariables>
            <test.thorough>${test.thorough}</test.thorough>
            <test.requirePrerequisites>${test.requirePrerequisites}</test.requirePrerequisites>
          </systemPropertyVariables>
          <properties>
            <configurationParameters>${test.configuration}</configurationParameters>
          </properties>
        </configuration>
        <executions>
          <!-- These tests only compute. Two threads share one JVM, so that the JIT compiles their code once. -->
          <!-- Each planted bug loads a new copy of the library, so the optimizing JIT would not pay off for those. -->
          <execution>
            <id>simulation</id>
            <goals>
              <goal>test</goal>
            </goals>
            <phase>${test.ownJvmsPhase}</phase>
            <configuration>
              <excludedGroups>!simulation,planted,${thorough.excludedTags}</excludedGroups>
              <forkCount>1</forkCount>
              <argLine>${test.jvm} -Xmx2g -Xmn256m ${simulation.jvm.jit}</argLine>
              <runOrder>alphabetical</runOrder>
              <properties>
                <configurationParameters>${test.configuration}
                  junit.jupiter.execution.timeout.default = 30 m
                  junit.jupiter.execution.parallel.enabled = true
                  junit.jupiter.execution.parallel.mode.classes.default = concurrent
                  junit.jupiter.execution.parallel.config.strategy = fixed
                  junit.jupiter.execution.parallel.config.fixed.parallelism = 2</configurationParameters>
              </properties>
            </configuration>
          </execution>
          <!-- These tests measure cost. They run alone, with the default JIT. -->
          <execution>
            <id>exclusive</id>
            <goals>
              <goal>test</goal>
            </goals>
            <phase>${test.ownJvmsPhase}</phase>
            <configuration>
              <excludedGroups>!exclusive,${thorough.excludedTags}</excludedGroups>
              <forkCount>1</forkCount>
              <argLine>${test.jvm}</argLine>
              <runOrder>alphabetical</runOrder>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <excludedGroups>${it.excludedTags},${thorough.excludedTags}</excludedGroups>
          <forkCount>${it.forks}</forkCount>
          <argLine>${test.jvm} ${test.jvm.jit}</argLine>
          <runOrder>alphabetical</runOrder>
          <useModulePath>false</useModulePath>
          <trimStackTrace>false</trimStackTrace>
          <systemPropertyVariables>
            <test.thorough>${test.thorough}</test.thorough>
            <test.requirePrerequisites>${test.requirePrerequisites}</test.requirePrerequisites>
          </systemPropertyVariables>
          <properties>
            <configurationParameters>${test.configuration}</configurationParameters>
          </properties>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
          <!-- These tests need the whole machine. They run only after the others have passed. -->
          <execution>
            <id>exclusive</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <phase>${it.ownJvmsPhase}</phase>
            <configuration>
              <excludedGroups>!exclusive,${thorough.excludedTags}</excludedGroups>
              <forkCount>1</forkCount>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- A third of the full jar's size, for all 64-bit processors. It needs glibc, which Alpine lacks. -->
    <profile>
      <id>rocksdb-linux64</id>
      <activation>
        <os>
          <name>Linux</name>
          <arch>!i386</arch>
        </os>
        <file>
          <missing>/etc/alpine-release</missing>
        </file>
      </activation>
      <properties>
        <rocksdb.classifier>linux64</rocksdb.classifier>
      </properties>
    </profile>

    <!-- All tests without the tags "thorough" and "power", until one fails. They need the programs of .ci/install. -->
    <profile>
      <id>gate</id>
      <properties>
        <test.excludedTags>simulation &amp; !planted,exclusive</test.excludedTags>
        <it.excludedTags>exclusive</it.excludedTags>
        <test.ownJvmsPhase>test</test.ownJvmsPhase>
        <it.ownJvmsPhase>verify</it.ownJvmsPhase>
        <test.requirePrerequisites>true</test.requirePrerequisites>
        <test.failFast>true</test.failFast>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- All tests except the power cuts, larger random searches, and all default checks of Error Prone. -->
    <profile>
      <id>thorough</id>
      <properties>
        <test.excludedTags>simulation &amp; !planted,exclusive</test.excludedTags>
        <it.excludedTags>exclusive</it.excludedTags>
        <test.ownJvmsPhase>test</test.ownJvmsPhase>
        <it.ownJvmsPhase>verify</it.ownJvmsPhase>
        <thorough.excludedTags>power</thorough.excludedTags>
        <test.thorough>true</test.thorough>
        <test.timeout>30 m</test.timeout>
        <test.forks>3</test.forks>
        <test.jvm.jit>${simulation.jvm.jit}</test.jvm.jit>
        <errorprone.irrelevant/>
        <checks.directory>${project.basedir}/target/checks-thorough</checks.directory>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Only the tests that cut the power of virtual machines. See docs/reference/power-cuts.md. -->
    <profile>
      <id>power-cuts</id>
      <properties>
        <groups>power</groups>
        <thorough.excludedTags>thorough</thorough.excludedTags>
        <skipUnitTests>true</skipUnitTests>
        <checks.skip>true</checks.skip>
        <it.forks>1</it.forks>
        <test.requirePrerequisites>true</test.requirePrerequisites>
      </properties>
    </profile>

    <!-- The tests that -Dtest names run in one JVM with the default JIT. "thorough" and "power" stay excluded. -->
    <profile>
      <id>named-unit-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <!-- No test has this tag. JUnit refuses an empty list. -->
        <test.excludedTags>none</test.excludedTags>
        <test.ownJvmsPhase>none</test.ownJvmsPhase>
        <test.forks>1</test.forks>
        <test.jvm.jit/>
      </properties>
    </profile>

    <profile>
      <id>named-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <it.excludedTags>none</it.excludedTags>
        <it.ownJvmsPhase>none</it.ownJvmsPhase>
        <it.forks>1</it.forks>
      </properties>
    </profile>

    <!-- `mvn compile -Pcheck-main` runs only the compiler's checks of the main code. -->
    <profile>
      <id>check-main</id>
      <build>
        <directory>${checks.directory}/main</directory>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-compile</id>
                <phase>none</phase>
              </execution>
              <execution>
                <id>check-main</id>
                <phase>compile</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- `mvn test-compile -Pcheck-tests` runs only those of the tests. Both commands can run at the same time. -->
    <profile>
      <id>check-tests</id>
      <build>
        <directory>${checks.directory}/tests</directory>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <phase>none</phase>
              </execution>
              <execution>
                <id>check-tests</id>
                <phase>test-compile</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Prepares SOFAJRaft for GroupComparison. See docs/reference/performance.md. -->
    <profile>
      <id>jraft</id>
      <modules>
        <module>paxos-examples/src/jraft</module>
      </modules>
    </profile>

    <!-- Prepares jgroups-raft for GroupComparison. See docs/reference/performance.md. -->
    <profile>
      <id>jgroups</id>
      <modules>
        <module>paxos-examples/src/jgroups</module>
      </modules>
    </profile>

    <!-- Prepares Apache Ratis for GroupComparison. See docs/reference/performance.md. -->
    <profile>
      <id>ratis</id>
      <modules>
        <module>paxos-examples/src/ratis</module>
      </modules>
    </profile>

    <!-- Prepares Aeron Cluster for GroupComparison. See docs/reference/performance.md. -->
    <profile>
      <id>aeron</id>
      <modules>
        <module>paxos-examples/src/aeron</module>
      </modules>
    </profile>

    <!-- Both ways to skip the tests build only the jars. Maven cannot activate one profile by two properties. -->
    <profile>
      <id>skip-tests</id>
      <activation>
        <property>
          <name>skipTests</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <skipUnitTests>true</skipUnitTests>
        <skipITs>true</skipITs>
        <checks.skip>true</checks.skip>
        <testCompile.includes>${testJar.includes}</testCompile.includes>
      </properties>
    </profile>

    <profile>
      <id>maven-test-skip</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <skipUnitTests>true</skipUnitTests>
        <skipITs>true</skipITs>
        <checks.skip>true</checks.skip>
        <testCompile.includes>${testJar.includes}</testCompile.includes>
      </properties>
    </profile>

    <!-- Adds jars with the sources and the Javadoc, which an IDE shows. It works with -DskipTests too. -->
    <profile>
      <id>docs</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!--
      Adds sources, Javadoc, a CycloneDX SBOM (target/bom.json) and self-contained POMs. The phase "install" also signs
      them, so `mvn verify` needs no key. See docs/reference/releasing.md.
    -->
    <profile>
      <id>release</id>
      <properties>
        <test.requirePrerequisites>true</test.requirePrerequisites>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <id>sbom</id>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <phase>package</phase>
                <configuration>
                  <outputFormat>json</outputFormat>
                  <includeProvidedScope>false</includeProvidedScope>
                  <skipNotDeployed>false</skipNotDeployed>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- Writes the value of repository.url into the published POMs. -->
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <version>1.10.2</version>
            <executions>
              <execution>
                <id>flatten</id>
                <goals>
                  <goal>flatten</goal>
                </goals>
                <phase>process-resources</phase>
                <configuration>
                  <flattenMode>ossrh</flattenMode>
                  <updatePomFile>true</updatePomFile>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>require-public-address</id>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <phase>install</phase>
                <configuration>
                  <rules>
                    <requireProperty>
                      <property>repository.url</property>
                      <regex>https://.+</regex>
                      <regexMessage>Set repository.url to the HTTPS address of the public repository.</regexMessage>
                    </requireProperty>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <id>sign</id>
                <goals>
                  <goal>sign</goal>
                </goals>
                <phase>install</phase>
                <configuration>
                  <!-- Refuses a passphrase in a POM or on the command line. -->
                  <bestPractices>true</bestPractices>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- As a build extension, this plugin would turn every `mvn deploy` into an upload. So it is not one. -->
          <plugin>
            <groupId>org.sonatype.central</groupId>
            <artifactId>central-publishing-maven-plugin</artifactId>
            <version>0.12.0</version>
            <executions>
              <execution>
                <id>upload</id>
                <goals>
                  <goal>publish</goal>
                </goals>
                <phase>${release.uploadPhase}</phase>
                <configuration>
                  <!-- A published version cannot be withdrawn, so the owner confirms it in the portal. -->
                  <autoPublish>false</autoPublish>
                  <deploymentName>${project.groupId} ${project.version}</deploymentName>
                  <excludeArtifacts>
                    <artifact>paxos-examples</artifact>
                  </excludeArtifacts>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- `mvn deploy -Prelease,upload` sends the signed files to Maven Central. No other command does. -->
    <profile>
      <id>upload</id>
      <properties>
        <release.uploadPhase>deploy</release.uploadPhase>
        <maven.deploy.skip>true</maven.deploy.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>require-release</id>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireActiveProfile>
                      <profiles>release</profiles>
                      <message>The profile upload needs the profile release. Use -Prelease,upload.</message>
                    </requireActiveProfile>
                    <!-- The upload would publish a snapshot without the owner's confirmation. -->
                    <requireReleaseVersion>
                      <message>${project.version} is a snapshot. Set the version of the release first.</message>
                    </requireReleaseVersion>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
