apiVersion: v2
name: pinfold
description: An IPFS pinning service, with one server or three members, Kubo storage hosts and a gateway
version: 0.1.0
appVersion: 0.1.0
