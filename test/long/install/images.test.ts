/** The images that `npm run images` builds: what is in them, and that they start as the manifests start them. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { get } from 'node:http';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connect } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { parseAllDocuments } from 'yaml';
import { apiCall, type Json } from '../../integration/controller/api-call.ts';
import {
  type Container,
  mountedFiles,
  startContainer,
  whyNoContainers,
} from '../../support/images/container.ts';
import { readLayout, type StoredImage } from '../../support/images/unpacked.ts';
import { type ControlPlane, startControlPlane } from '../../support/kube/control-plane.ts';
import { whyNoControlPlane } from '../../support/kube/find.ts';
import { kubectl } from '../../support/kube/kubectl.ts';
import { eventually, findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';

const run = promisify(execFile);
const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const MANIFESTS = join(ROOT, 'manifests');
const WITHIN_MS = 120_000;
const NONROOT = 65_532;
const MYSQL = 999;
const SKIP = whyNoContainers() || (await whyNoControlPlane());
const PATHS = { serviceAccount: '/var/run/secrets/kubernetes.io/serviceaccount' };

async function buildInto(folder: string): Promise<string> {
  await run(process.execPath, [join(ROOT, 'scripts/src/images/main.ts'), '--out', folder], {
    timeout: WITHIN_MS,
  });
  return folder;
}

async function manifest(file: string): Promise<readonly Json[]> {
  const text = await readFile(join(MANIFESTS, file), 'utf8');
  return parseAllDocuments(text).map((it) => it.toJS());
}

describe('the images', { timeout: 300_000 }, () => {
  let folder: string;
  let images: ReadonlyMap<string, StoredImage>;
  let operator: StoredImage;
  let agent: StoredImage;

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'radondb-images-'));
    await chmod(folder, 0o755);
    images = await readLayout(await buildInto(join(folder, 'layout')));
    const { version } = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8'));
    operator = images.get(`registry.invalid/mysql-operator:${version}`)!;
    agent = images.get(`registry.invalid/mysql-agent:${version}`)!;
    assert.ok(operator && agent, [...images.keys()].join());
  });
  after(async () => await rm(folder, { recursive: true, force: true }));

  it('hold libraries, node and bundles: no shell, nothing setuid, all of it root’s and of no day', () => {
    for (const { name, entries } of [operator, agent]) {
      const executables = entries.filter((it) => it.type === 'file' && (it.mode & 0o111) !== 0);
      const others = executables.filter((it) => !/^usr\/lib(64)?\/.*\.so(\.\d+)*$/.test(it.name));
      assert.deepEqual(
        others.map((it) => it.name),
        ['radondb/node'],
        name,
      );
      for (const entry of entries) {
        assert.equal(entry.mode & 0o6000, 0, `${name} ${entry.name}: setuid or setgid`);
        assert.deepEqual([entry.uid, entry.gid, entry.mtimeMs], [0, 0, 0], `${name} ${entry.name}`);
        if (entry.type === 'file') assert.equal(entry.mode & 0o022, 0, `${name} ${entry.name}`);
        assert.ok(['file', 'directory', 'symlink'].includes(entry.type), entry.name);
      }
    }
  });

  it('no file names a path of this machine', () => {
    const paths = [ROOT, `${homedir()}/`, tmpdir()]
      .filter((path) => !['/', '/tmp'].includes(path))
      // /root/ is also a folder of other people's: what is looked for is ours in it.
      .map((path) => (path === '/root/' ? '/root/.cache' : path));
    for (const { name, entries } of [operator, agent]) {
      const found = entries.filter((it) => paths.some((path) => it.content.includes(path)));
      assert.deepEqual(
        found.map((it) => it.name),
        [],
        name,
      );
    }
  });

  it('run as nobody in particular, and say what they are', async () => {
    const { version } = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8'));
    for (const { config, entries } of [operator, agent]) {
      assert.equal(config.User, `${NONROOT}:${NONROOT}`);
      const passwd = entries.find((it) => it.name === 'etc/passwd')?.content.toString('utf8') ?? '';
      assert.match(passwd, /^nonroot:x:65532:65532:/m);
      assert.equal(config.Labels['org.opencontainers.image.version'], version);
      for (const label of ['title', 'description', 'licenses', 'vendor', 'created'])
        assert.ok(config.Labels[`org.opencontainers.image.${label}`], label);
    }
  });

  it('the SBOM names every package of package-lock.json that is in a bundle, and Debian’s with the lock’s digests', async () => {
    const sbom = JSON.parse(await readFile(join(folder, 'layout/operator.cdx.json'), 'utf8'));
    assert.deepEqual([sbom.bomFormat, sbom.specVersion], ['CycloneDX', '1.6']);
    const packages: Json = JSON.parse(await readFile(join(ROOT, 'package-lock.json'), 'utf8'));
    const purls: string[] = sbom.components.map((it: Json) => it.purl);
    for (const name of ['pino', 'express', '@kubernetes/client-node', 'ajv']) {
      const { version } = packages.packages[`node_modules/${name}`];
      assert.ok(purls.includes(`pkg:npm/${name.replace('@', '%40')}@${version}`), name);
    }
    const lock = JSON.parse(await readFile(join(ROOT, 'scripts/images.lock.json'), 'utf8'));
    const locked: Json[] = Object.values<Json>(lock.debian).flat();
    const debian = sbom.components.filter((it: Json) => it.purl.startsWith('pkg:deb/'));
    assert.ok(debian.length >= 4);
    for (const { name, version, hashes } of debian) {
      const pin = locked.find((it) => it.name === name && it.version === version);
      assert.equal(hashes[0].content, pin?.sha256, name);
    }
    const ours = operator.entries.find((it) => it.name === 'usr/share/doc/radondb/sbom.cdx.json');
    assert.deepEqual(JSON.parse(ours?.content.toString('utf8') ?? '{}'), sbom);
  });

  it('are the ones that the manifests name', async () => {
    const kustomization = (await manifest('base/kustomization.yaml'))[0];
    const [image] = kustomization.images;
    assert.equal(`${image.newName}:${image.newTag}`, operator.name);
    const deployments = [
      ...(await manifest('base/controller-deployment.yaml')),
      ...(await manifest('base/webhook.yaml')),
    ].filter((it) => it.kind === 'Deployment');
    assert.equal(deployments.length, 2);
    for (const { spec } of deployments) {
      const [container] = spec.template.spec.containers;
      assert.equal(container.image, image.name);
      assert.equal(container.command, undefined, 'the image has its entry point');
      const program = `radondb/${container.args[0]}.mjs`;
      assert.ok(
        operator.entries.some((it) => it.name === program),
        program,
      );
      assert.equal(spec.template.spec.securityContext.runAsUser, NONROOT);
      const told = container.env.find((it: Json) => it.name === 'RADONDB_AGENT_IMAGE');
      if (container.name === 'controller') assert.equal(told.value, agent.name);
    }
  });

  describe('as containers on a real kube-apiserver', {
    skip: SKIP,
  }, () => {
    let plane: ControlPlane;
    let roots: { readonly operator: string; readonly agent: string };
    let controller: Container;
    const started: Container[] = [];

    const admin = async (args: readonly string[]): Promise<string> => {
      const { code, stdout, stderr } = await kubectl(plane, args);
      assert.equal(code, 0, `kubectl ${args.join(' ')}: ${stderr}`);
      return stdout;
    };
    const start = async (options: Parameters<typeof startContainer>[0]): Promise<Container> => {
      const container = await startContainer(options);
      started.push(container);
      return container;
    };
    /** The folder that the kubelet mounts for a service account, and the variables that it sets. */
    const identityOf = async (namespace: string, account: string, group: number) => {
      const token = await admin(['create', 'token', '-n', namespace, account]);
      const files = { token: token.trim(), 'ca.crt': plane.caPem, namespace };
      const from = await mountedFiles(join(folder, `identity-${account}`), files, group);
      const { hostname, port } = new URL(plane.url);
      return {
        mount: { from, to: PATHS.serviceAccount, readOnly: true },
        env: { KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port },
      };
    };
    const secretOf = async (namespace: string, name: string): Promise<Record<string, string>> => {
      const found = await apiCall(plane, 'GET', `/api/v1/namespaces/${namespace}/secrets/${name}`);
      const data: Record<string, string> = found?.data ?? {};
      return Object.fromEntries(
        Object.entries(data).map(([key, it]) => [key, Buffer.from(it, 'base64').toString('utf8')]),
      );
    };

    before(async () => {
      roots = {
        operator: await operator.unpack(join(folder, 'operator')),
        agent: await agent.unpack(join(folder, 'agent')),
      };
      plane = await startControlPlane({ signal: AbortSignal.timeout(WITHIN_MS) });
      await admin(['apply', '-f', `${MANIFESTS}/crds`]);
      await admin([
        'wait',
        '--for=condition=Established',
        '--timeout=30s',
        '-f',
        `${MANIFESTS}/crds`,
      ]);
      await admin(['apply', '-f', `${MANIFESTS}/base/namespace.yaml`]);
      const files = (await readdir(`${MANIFESTS}/base`)).filter((it) =>
        /account|role|rbac/.test(it),
      );
      for (const file of files) await admin(['apply', '-f', `${MANIFESTS}/base/${file}`]);
      await admin(['create', 'namespace', 'shop']);
      const { mount, env } = await identityOf('radondb-system', 'radondb-controller', NONROOT);
      controller = await start({
        ...{ root: roots.operator, id: NONROOT, network: 'host', timeoutMs: WITHIN_MS },
        command: [
          ...operator.config.Entrypoint,
          'controller',
          '--host',
          '127.0.0.1',
          '--port',
          '0',
        ],
        env: {
          ...env,
          NODE_OPTIONS: '--max-old-space-size=192 --max-semi-space-size=4',
          RADONDB_NAMESPACE: 'radondb-system',
          RADONDB_INSTANCE: 'radondb-controller-0',
          RADONDB_AGENT_IMAGE: agent.name,
        },
        mounts: [mount],
      });
      await admin(['apply', '-n', 'shop', '-f', `${MANIFESTS}/samples/single.yaml`]);
    });
    after(async () => {
      for (const container of started) await container.kill();
      await plane?.stop();
    });

    it('say how they are used, and refuse what they are not', async () => {
      const common = {
        root: roots.operator,
        id: NONROOT,
        env: {},
        network: 'own',
        timeoutMs: 30_000,
      } as const;
      const help = await start({
        ...common,
        command: [...operator.config.Entrypoint, ...operator.config.Cmd],
      });
      assert.equal((await help.ended).code, 0, help.output());
      assert.match(help.output(), /controller\|webhook/);
      const wrong = await start({ ...common, command: [...operator.config.Entrypoint, 'sh'] });
      assert.equal((await wrong.ended).code, 64);
      assert.match(wrong.output(), /sh is no program of this image/);
    });

    let set: Json = null;
    it('the controller leads, and makes a cluster whose init container is the agent’s image', async () => {
      await eventually(
        'the StatefulSet is there',
        async () => {
          set = await apiCall(plane, 'GET', '/apis/apps/v1/namespaces/shop/statefulsets/single');
          return set !== null;
        },
        60_000,
      ).catch((error: unknown) => assert.fail(`${String(error)}\n${controller.output()}`));
      const [installer] = set.spec.template.spec.initContainers;
      assert.equal(installer.image, agent.name);
    });

    it('the webhook serves with the certificate that the controller has made', async () => {
      let files: Record<string, string> = {};
      await eventually(
        'the certificate is there',
        async () => {
          files = await secretOf('radondb-system', 'radondb-webhook-certificates');
          return files['tls.crt'] !== undefined;
        },
        30_000,
      );
      const { 'tls.crt': crt = '', 'tls.key': key = '', 'ca.crt': ca = '' } = files;
      const from = await mountedFiles(
        join(folder, 'certificate'),
        { 'tls.crt': crt, 'tls.key': key },
        NONROOT,
      );
      const { mount, env } = await identityOf('radondb-system', 'radondb-webhook', NONROOT);
      const webhook = await start({
        ...{ root: roots.operator, id: NONROOT, network: 'host', timeoutMs: WITHIN_MS },
        command: [...operator.config.Entrypoint, 'webhook'],
        env: {
          ...env,
          ...{ RADONDB_WEBHOOK_HOST: '127.0.0.1', RADONDB_WEBHOOK_PORT: '0' },
          RADONDB_WEBHOOK_HEALTH_PORT: '0',
        },
        mounts: [mount, { from, to: '/etc/radondb/webhook', readOnly: true }],
      });
      const ports = () => /"port":(\d+),"healthPort":(\d+)/.exec(webhook.output());
      await eventually(
        'it serves',
        async () => await Promise.resolve(ports() !== null),
        30_000,
      ).catch((error: unknown) => assert.fail(`${String(error)}\n${webhook.output()}`));
      const [, port, healthPort] = ports() ?? [];
      assert.equal(await statusOf(`http://127.0.0.1:${healthPort}/readyz`), 200);
      // As kube-apiserver looks: by the Service's name, trusting the controller's authority only.
      await handshake(Number(port), 'radondb-webhook.radondb-system.svc', ca);
      await webhook.signal('SIGTERM');
      assert.equal((await webhook.ended).code, 0, webhook.output());
    });

    it('a member starts as its pod says, in a root of MySQL, and serves', async (t) => {
      const mysqld = await findRealMysqld();
      const root = 'reason' in mysqld ? null : rootOfMysql(mysqld.installation.mysqld.args);
      if (root === null)
        return t.skip('the MySQL of this machine is no root file system of its own');
      const { spec } = set.spec.template;
      const payload = join(folder, 'payload');
      const data = join(folder, 'data');
      for (const path of [payload, data]) {
        await mkdir(path);
        await run('chown', [`${MYSQL}:${MYSQL}`, path]);
      }
      const [init] = spec.initContainers;
      const installer = await start({
        ...{ root: roots.agent, id: spec.securityContext.runAsUser, network: 'own', env: {} },
        ...{ command: init.command, timeoutMs: 60_000 },
        mounts: [{ from: payload, to: init.volumeMounts[0].mountPath }],
      });
      assert.equal((await installer.ended).code, 0, installer.output());
      assert.deepEqual((await readdir(payload)).toSorted(), [
        'agent.mjs',
        'at.so',
        'member-proxy.mjs',
        'node',
        'relay-gate.mjs',
        'sdk-azure-blob.mjs',
        'sdk-azure-identity.mjs',
        'sdk-google.mjs',
        'worker.mjs',
      ]);
      assert.equal((await stat(join(payload, 'node'))).mode & 0o777, 0o755);

      const [container] = spec.containers;
      const member = await start({
        ...{ root, id: spec.securityContext.runAsUser, network: 'own', timeoutMs: WITHIN_MS },
        command: container.command,
        env: Object.fromEntries(
          container.env.map((it: Json) => [
            it.name,
            it.value ?? FIELDS[it.valueFrom.fieldRef.fieldPath],
          ]),
        ),
        scratch: ['/tmp'],
        mounts: await mountsOf(container, spec.volumes, { payload, data }),
      });
      const pid = async () => await member.pid();
      const asks = `const {status}=await fetch('http://127.0.0.1:9104/readyz');process.exit(status===200?0:1)`;
      await eventually(
        'it is ready',
        async () => {
          const inside = ['--net', '--target', String(await pid()), process.execPath];
          return await run('nsenter', [...inside, '--input-type=module', '-e', asks], {
            timeout: 10_000,
          }).then(
            () => true,
            () => false,
          );
        },
        90_000,
      ).catch((error: unknown) =>
        assert.fail(`${String(error)}\n${member.output().slice(-6_000)}`),
      );
      await member.signal('SIGTERM');
      assert.equal((await member.ended).code, 0, member.output().slice(-3_000));
    });

    /** What the kubelet makes of the pod's volumes; `/etc/hosts` stands for the cluster's DNS. */
    async function mountsOf(
      container: Json,
      volumes: readonly Json[],
      made: Readonly<Record<string, string>>,
    ) {
      const all = { ...made };
      for (const { name, secret, configMap } of volumes) {
        const files =
          secret === undefined
            ? ((
                await apiCall(plane, 'GET', `/api/v1/namespaces/shop/configmaps/${configMap?.name}`)
              )?.data ?? {})
            : await secretOf('shop', secret.secretName);
        if (secret !== undefined || configMap !== undefined)
          all[name] = await mountedFiles(join(folder, `volume-${name}`), files, MYSQL);
      }
      const hosts = '127.0.0.1 localhost single-0 single-0.single-members.shop.svc\n';
      const etc = await mountedFiles(join(folder, 'hosts'), { hosts }, MYSQL);
      return [
        { from: join(etc, 'hosts'), to: '/etc/hosts', readOnly: true },
        ...container.volumeMounts
          .filter((it: Json) => it.mountPath !== '/tmp')
          .map((it: Json) => ({
            from: all[it.name],
            to: it.mountPath,
            readOnly: it.readOnly === true,
          })),
      ];
    }
  });
});

const FIELDS: Readonly<Record<string, string>> = {
  'metadata.name': 'single-0',
  'metadata.namespace': 'shop',
};

/** `…/usr/sbin/mysqld` of a private root → the root; null: it is this machine's own. */
function rootOfMysql(args: readonly string[]): string | null {
  return /^(\/.+)\/usr\/sbin\/mysqld$/.exec(args.at(-1) ?? '')?.[1] ?? null;
}

async function statusOf(url: string): Promise<number> {
  return await new Promise((resolve, reject) => {
    const request = get(url, { timeout: 5_000 }, (response) => {
      response.resume();
      resolve(response.statusCode ?? 0);
    });
    request.on('error', reject);
  });
}

async function handshake(port: number, servername: string, ca: string): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    const socket = connect({ host: '127.0.0.1', port, servername, ca }, () => {
      socket.end();
      resolve();
    });
    socket.on('error', reject);
  });
}
