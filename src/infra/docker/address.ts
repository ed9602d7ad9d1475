import type Docker from 'dockerode';

/** The address of a container on that network, else on its first one; empty while it is down. */
export async function addressOn(docker: Docker, containerId: string, network: string): Promise<string> {
  return addressIn(await docker.getContainer(containerId).inspect(), network);
}

/** As `addressOn`, of a container that has been inspected. */
export function addressIn({ NetworkSettings: { Networks } }: Docker.ContainerInspectInfo, network = ''): string {
  return (Networks[network] ?? Object.values(Networks)[0])?.IPAddress ?? '';
}
